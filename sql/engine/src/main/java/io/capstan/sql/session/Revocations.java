package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.PolicyDdl;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.function.Consumer;

/// Makes all nodes learn at once of a commit that may take a right away, and names those that do
/// not.
final class Revocations {
    private Revocations() {}

    /// Such a statement counts even if it changes nothing: a client may repeat it after a commit
    /// whose outcome it did not learn.
    static boolean include(Ddl statement) {
        return switch (statement) {
            case AccessDdl.ChangePrivileges privileges -> !privileges.change().grants();
            case AccessDdl.DropOwned _,
                    AccessDdl.ReassignOwned _,
                    AccessDdl.SetOwner _,
                    AccessDdl.SetObjectOwner _ ->
                    true;
            case PolicyDdl policy -> !policy.creates() || !policy.isPermissive();
            case ObjectDdl.DropObjects drop ->
                    drop.names().getFirst().kind() == SchemaObjectKind.POLICY;
            case Ddl.AlterTable alter -> alter.actions().stream().anyMatch(Revocations::include);
            default -> false;
        };
    }

    private static boolean include(AlterAction action) {
        return action instanceof AlterAction.SetOwner
                || (action instanceof AlterAction.SetRowSecurity security && security.on());
    }

    /// Finds what a statement's text does not show. For example, `DROP FUNCTION f CASCADE` also
    /// drops a policy that calls `f`.
    static boolean include(CatalogChanges changes) {
        SqlCatalog before = changes.before();
        return (EarlierRules.areOn(before) && !EarlierRules.areOn(changes.after()))
                || changes.earlierAndLater(CatalogEntry.class).stream()
                        .anyMatch(entry -> guardsRowsIn(before, entry));
    }

    private static boolean guardsRowsIn(SqlCatalog before, CatalogEntry entry) {
        return switch (entry) {
            case ViewDefinition _, RoutineDefinition _, RowPolicy _ ->
                    before.entry(entry.oid()).isPresent();
            case ObjectComment options ->
                    ObjectProperty.STORAGE_OPTIONS.isIn(options)
                            && before.entry(options.objectOid()).orElse(null)
                                    instanceof ViewDefinition;
            default -> false;
        };
    }

    static boolean include(RoleStatement statement) {
        return switch (statement) {
            case RoleStatement.Define define -> !define.creates();
            case RoleStatement.Membership change -> !change.grants();
            case RoleStatement.Drop _, RoleStatement.Rename _ -> true;
            case RoleStatement.Comment _ -> false;
        };
    }

    static void announce(SessionContext context) {
        if (!context.database().store().replicas().allowsLocalStatements()) return;
        Consumer<String> warn =
                problem ->
                        context.settings()
                                .notice(
                                        Notice.warning(
                                                SqlState.WARNING,
                                                problem
                                                        + "; the earlier rights apply there until it learns of this change"));
        try {
            context.directory().refreshOthers(context.database().name(), context.deadline(), warn);
        } catch (SqlException _) {
            // The commit stands, also if the statement is cancelled now.
            warn.accept("a node has not answered yet");
        }
    }
}
