package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.RoleStatement;
import java.util.function.Consumer;

/// Makes all nodes learn at once of a commit that may take a right away, and names those that do
/// not.
final class Revocations {
    private Revocations() {}

    static boolean include(Ddl statement) {
        return statement instanceof AccessDdl.DropOwned
                || statement instanceof AccessDdl.ReassignOwned
                || (statement instanceof AccessDdl.ChangePrivileges privileges
                        && !privileges.change().grants());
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
