package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TableContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks what the statements of one session need. Without a policy, everything is allowed.
public final class SessionAccess {
    private final @Nullable AccessPolicy policy;
    private final String user;
    private final TableContext context;

    public SessionAccess(Optional<AccessPolicy> policy, String user, TableContext context) {
        this.policy = policy.orElse(null);
        this.user = user;
        this.context = context;
    }

    /// Every user may read the system tables.
    public void require(Privilege privilege, Relation relation) {
        if (policy != null
                && !(relation instanceof VirtualTable
                        && CatalogNamespace.isSystemSchema(relation.schema())))
            policy.require(Grant.on(privilege, names().ofRelation(relation)));
    }

    public void requireWrite(SequenceDefinition sequence) {
        if (policy != null) policy.require(Grant.on(Privilege.WRITE, names().ofRelation(sequence)));
    }

    public void requireDatabaseAdministrator() {
        if (policy != null)
            policy.require(Grant.on(Privilege.ADMINISTER, GrantNames.allIn(names().database())));
    }

    /// Checks before the catalog is locked, so that not everybody can hold that lock, and again
    /// with the catalog that the statement then changes.
    public void requireFor(Ddl statement, String command) {
        if (policy == null) return;
        new SchemaRules(names()).forStatement(statement).forEach(policy::require);
        var _ = context.transaction().lockCatalog();
        List<Grant> needed = new SchemaRules(names()).forStatement(statement);
        needed.forEach(policy::require);
        policy.auditSchemaChange(
                command
                        + " "
                        + needed.stream().map(Grant::tables).collect(Collectors.joining(", ")));
    }

    /// For a statement that changes the shards of a table, and nothing in the catalog.
    public void auditSplit(String command, TableDefinition table) {
        if (policy != null) policy.auditSchemaChange(command + " " + names().ofRelation(table));
    }

    /// `before`: the names when the statement began.
    public void requireForEdit(CatalogNamespace before, CatalogEntry entry) {
        if (policy != null) rules(before).forEdit(entry, names()).forEach(policy::require);
    }

    public void requireForRemoval(CatalogNamespace before, int oid) {
        if (policy != null) rules(before).forRemoval(oid).forEach(policy::require);
    }

    public boolean allows(Privilege privilege, CatalogEntry entry) {
        return has(user, privilege, entry);
    }

    public boolean has(String role, Privilege privilege, CatalogEntry entry) {
        return policy == null
                || names().ofEntry(entry)
                        .filter(name ->
                                roles().permissions(role).include(Grant.on(privilege, name)))
                        .isPresent();
    }

    /// In an insecure cluster the session's user is the only one.
    public Roles roles() {
        return policy != null
                ? policy.roles()
                : new Roles(
                        List.of(
                                new Role(
                                        user,
                                        true,
                                        Optional.empty(),
                                        List.of(),
                                        List.of(Grant.EVERYTHING))));
    }

    /// Works out what the statement changes, and returns the step that applies it.
    public Runnable prepare(RoleStatement statement, Consumer<Notice> notices) {
        AccessPolicy secure = policy;
        if (secure == null)
            throw SqlException.unsupported(statement.command() + " in an insecure cluster")
                    .withHint("Start the nodes with --certs.");
        context.transaction().verifyCatalog();
        List<RoleChange> changes = new RoleStatements(secure, names()).changes(statement);
        var warnings = new RoleWarnings(names());
        return () -> {
            secure.change(changes);
            warnings.of(changes, secure.roles()).forEach(notices);
        };
    }

    private SchemaRules rules(CatalogNamespace before) {
        return new SchemaRules(new GrantNames(names().database(), before));
    }

    private GrantNames names() {
        return GrantNames.of(context);
    }
}
