package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.PolicyText;
import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.RowSecurity;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.PolicyDdl;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.PolicyNamespace;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// CREATE POLICY, ALTER POLICY and the switches of row-level security. It also keeps the text of
/// policies in step with the names that it uses.
record Policies(SchemaEdit edit) {
    void setSecurity(TableDefinition table, AlterAction.SetRowSecurity set) {
        RowSecurity old = RowSecurity.of(edit.catalog(), table.oid());
        boolean isEnabled = set.forces() ? old.isEnabled() : set.on();
        boolean isForced = set.forces() ? set.on() : old.isForced();
        TemporaryEdits.require(edit, SchemaDefinition.isTemporary(table.oid()));
        if (isEnabled || isForced)
            edit.put(
                    new RowSecurity(
                            old.oid() == 0 ? edit.newId() : old.oid(),
                            table.oid(),
                            isEnabled,
                            isForced));
        else if (old.oid() != 0) edit.remove(old.oid());
    }

    void run(PolicyDdl statement) {
        if (statement.creates()) requireFitting(statement, statement.privilege());
        TableDefinition table =
                edit.requireTable(Objects.requireNonNull(statement.name().relation()));
        edit.access().requireOwner(table);
        TemporaryEdits.require(edit, SchemaDefinition.isTemporary(table.oid()));
        RowPolicy policy =
                statement.creates()
                        ? blank(statement, table)
                        : (RowPolicy) new ObjectLookup(edit).require(statement.name());
        requireFitting(statement, policy.privilege());
        if (statement.roles() != null) policy = policy.withRoles(roles(statement.roles()));
        edit.put(
                withExpressions(
                        policy,
                        statement.using() == null
                                ? policy.using()
                                : stored(policy, ObjectProperty.BINDINGS, statement.using()),
                        statement.check() == null
                                ? policy.check()
                                : stored(
                                        policy, ObjectProperty.INPUT_BINDINGS, statement.check())));
    }

    private RowPolicy blank(PolicyDdl statement, TableDefinition table) {
        String name = statement.name().name().name();
        if (edit.catalog().childrenOf(RowPolicy.class, table.oid()).stream()
                .anyMatch(other -> other.name().equals(name)))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT,
                    "policy \"%s\" for table \"%s\" already exists",
                    name,
                    table.name());
        SqlPrivilege command = statement.privilege();
        return new RowPolicy(
                edit.newId(),
                table.oid(),
                name,
                statement.isPermissive(),
                command == null ? RowPolicy.ALL_COMMANDS : command.letter(),
                List.of(AclItem.PUBLIC),
                null,
                null,
                List.of());
    }

    private static void requireFitting(PolicyDdl statement, @Nullable SqlPrivilege command) {
        if (statement.check() != null
                && (command == SqlPrivilege.SELECT || command == SqlPrivilege.DELETE))
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    statement.creates()
                            ? "WITH CHECK cannot be applied to SELECT or DELETE"
                            : "only USING expression allowed for SELECT, DELETE");
        if (statement.using() != null && command == SqlPrivilege.INSERT)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "only WITH CHECK expression allowed for INSERT");
    }

    private List<String> roles(List<RoleName> names) {
        if (!names.contains(RoleName.PUBLIC))
            return names.stream().map(edit.access()::resolve).toList();
        if (names.size() > 1)
            edit.notice(
                    Notice.warning(
                                    SqlState.INVALID_PARAMETER_VALUE,
                                    "ignoring specified roles other than PUBLIC")
                            .withHint("All roles are members of the PUBLIC role."));
        return List.of(AclItem.PUBLIC);
    }

    private String stored(RowPolicy policy, ObjectProperty property, SourceExpr written) {
        TableDefinition table = edit.table(policy.parentOid());
        CatalogNamespace names = edit.context().names();
        StatementBinder binder = StatementBinder.forDefinitions(names).withoutPolicies();
        RowExpression bound = bind(binder, table, written.expr());
        if (binder.readsThePast()) throw SqlException.unsupported("AS OF SYSTEM TIME in a policy");
        edit.access().requireReachable(binder.namedRoutines());
        for (Relation named : binder.namedRelations())
            edit.catalog()
                    .object(RelationDefinition.class, named.oid())
                    .ifPresent(relation -> edit.access().requireUsage(relation.schemaOid()));
        var texts = new NewTexts(edit);
        texts.record(property, policy.oid(), texts.bindings(binder.usedObjects()));
        if (!PolicyText.hasSubquery(written.text())) return texts.withFullLiterals(bound.sql());
        return ExplicitViewText.qualifiedCondition(names.relation(table), written.text(), names)
                .map(texts::withFullLiterals)
                .orElseGet(() -> {
                    texts.record(
                            property,
                            policy.oid(),
                            texts.bindings(binder.usedObjects()).asWritten());
                    return withSchemas(table, written, binder);
                });
    }

    private String withSchemas(TableDefinition table, SourceExpr written, StatementBinder binder) {
        CatalogNamespace names = edit.context().names();
        String start =
                "SELECT FROM "
                        + qualifiedName(edit.catalog(), table).stream()
                                .map(Identifiers::quote)
                                .collect(Collectors.joining("."))
                        + " WHERE ";
        return "("
                + ExplicitViewText.withAllSchemas(
                                TypeMentions.qualified(
                                        edit,
                                        start
                                                + withSchemasOfRoutines(
                                                        written.text(), binder.usedObjects())),
                                names,
                                names.withoutSearchPath())
                        .substring(start.length())
                + ")";
    }

    private String withSchemasOfRoutines(String written, List<Integer> usedOids) {
        String sql = written;
        for (int oid : usedOids)
            if (edit.catalog().entry(oid).orElse(null) instanceof SchemaObject routine
                    && routine.kind().naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS)
                sql = PolicyText.qualifyCalls(sql, qualifiedName(edit.catalog(), routine));
        return sql;
    }

    private RowExpression bind(StatementBinder binder, TableDefinition table, Expr condition) {
        return binder.scope(table.name(), (BaseTable) edit.context().names().relation(table))
                .namingWholeRows()
                .condition(condition, Clause.POLICY);
    }

    private RowPolicy withExpressions(
            RowPolicy policy, @Nullable String using, @Nullable String check) {
        Set<SchemaObject.Dependency> used = new LinkedHashSet<>();
        for (StoredText text :
                StoredText.in(policy.withExpressions(using, check, List.of()), edit.catalog()))
            addDependencies(edit.table(policy.parentOid()), text, used);
        return policy.withExpressions(using, check, List.copyOf(used));
    }

    private void addDependencies(
            TableDefinition table, StoredText text, Set<SchemaObject.Dependency> used) {
        var names = new PolicyNamespace(edit.context().names().withoutSearchPath(), Need.IN_POLICY);
        StatementBinder binder =
                StatementBinder.forDefinitions(names.forStoredText(text.bindings()))
                        .withoutPolicies();
        RowExpression bound = bind(binder, table, Parser.parseExpression(text.sql()));
        for (int position :
                PolicyText.hasSubquery(text.sql()) ? bound.columns() : bound.namedColumns()) {
            if (position < table.columns().size())
                used.add(
                        SchemaObject.Dependency.onColumn(
                                table.oid(), table.columns().get(position).number()));
        }
        for (Relation named : binder.namedRelations()) {
            if (edit.catalog().entry(named.oid()).isEmpty()) continue;
            if (SchemaDefinition.isTemporary(named.oid())
                    && !SchemaDefinition.isTemporary(table.oid()))
                throw SqlException.unsupported("a policy that reads a temporary relation");
            used.add(SchemaObject.Dependency.on(named.oid()));
            for (int i = 0; i < named.columns().size(); i++)
                if (!named.columns().get(i).hidden() && binder.readsColumn(named.oid(), i))
                    used.add(
                            SchemaObject.Dependency.onColumn(
                                    named.oid(), named.columns().get(i).number()));
        }
        binder.usedObjects().forEach(oid -> used.add(SchemaObject.Dependency.on(oid)));
    }

    /// After any statement: follows the renames that it has made.
    void followRenames() {
        SqlCatalog before = edit.namesBefore().catalog();
        Set<Integer> oids = new TreeSet<>();
        for (CatalogEntry changed : edit.changes().withAffected().earlier(CatalogEntry.class))
            edit.catalog()
                    .dependentsOf(changed.oid())
                    .forEach(dependent -> oids.add(dependent.oid()));
        for (RowPolicy policy : edit.catalog().among(RowPolicy.class, oids)) {
            if (before.entry(policy.oid()).isEmpty()) continue;
            String using = followed(policy, policy.using());
            String check = followed(policy, policy.check());
            if (!Objects.equals(using, policy.using()) || !Objects.equals(check, policy.check()))
                edit.putUnchecked(requireSameMeaning(policy, using, check));
            else if (Stream.of(using, check).anyMatch(sql -> sql != null && sql.contains("ROW(")))
                requireRowsToFit(policy);
        }
    }

    /// As [TableExpressions#requireRowsToFit].
    private void requireRowsToFit(RowPolicy policy) {
        int columnsBefore = edit.namesBefore().catalog().table(policy.parentOid()).columns().size();
        if (edit.table(policy.parentOid()).columns().size() == columnsBefore) return;
        try {
            var _ = withExpressions(policy, policy.using(), policy.check());
        } catch (SqlException error) {
            throw TableExpressions.brokenBy("policy \"" + policy.name() + '"', error);
        }
    }

    private RowPolicy requireSameMeaning(
            RowPolicy policy, @Nullable String using, @Nullable String check) {
        SqlException refusal =
                SqlException.unsupported(
                                "this change of a name that policy \"" + policy.name() + "\" uses")
                        .withHint("Drop the policy first, and create it again afterwards.");
        RowPolicy changed;
        try {
            changed = withExpressions(policy, using, check);
        } catch (SqlException error) {
            throw refusal.withDetail(error.getMessage());
        }
        Set<SchemaObject.Dependency> columns = columnsOf(changed);
        // A whole row also reads the columns that were added after the policy.
        columns.removeIf(
                column -> !policy.dependencies().contains(column) && !mayName(changed, column));
        if (!columns.equals(columnsOf(policy))) throw refusal;
        return changed;
    }

    private boolean mayName(RowPolicy policy, SchemaObject.Dependency column) {
        if (column.oid() != policy.parentOid()) return true;
        String name = edit.table(column.oid()).column(column.column()).name();
        return Stream.of(policy.using(), policy.check())
                .anyMatch(sql -> sql != null && StoredExpressions.hasName(sql, name));
    }

    private static Set<SchemaObject.Dependency> columnsOf(RowPolicy policy) {
        return policy.dependencies().stream()
                .filter(each -> each.column() != 0)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private @Nullable String followed(RowPolicy policy, @Nullable String stored) {
        if (stored == null) return null;
        SqlCatalog before = edit.namesBefore().catalog();
        String sql = stored;
        for (int oid :
                Stream.concat(
                                Stream.of(policy.parentOid()),
                                policy.dependencies().stream().map(SchemaObject.Dependency::oid))
                        .distinct()
                        .toList()) {
            if (before.entry(oid).orElse(null) instanceof SchemaObject was
                    && edit.catalog().entry(oid).orElse(null) instanceof SchemaObject object
                    && !qualifiedName(before, was).equals(qualifiedName(edit.catalog(), object)))
                sql =
                        PolicyText.renameObject(
                                sql,
                                qualifiedName(before, was),
                                qualifiedName(edit.catalog(), object));
            if (!(before.entry(oid).orElse(null) instanceof RelationDefinition old)
                    || !(edit.catalog().entry(oid).orElse(null) instanceof RelationDefinition now))
                continue;
            List<String> oldName = qualifiedName(before, old);
            if (!old.equals(now)) sql = withColumnsOf(now, old, oldName, policy, sql);
            if (!oldName.equals(qualifiedName(edit.catalog(), now)))
                sql = PolicyText.renameRelation(sql, oldName, qualifiedName(edit.catalog(), now));
        }
        return sql;
    }

    private String withColumnsOf(
            RelationDefinition now,
            RelationDefinition old,
            List<String> oldName,
            RowPolicy policy,
            String stored) {
        String sql = stored;
        for (Column was : edit.namesBefore().relation(old).columns())
            for (Column column : edit.context().names().relation(now).columns()) {
                if (column.number() != was.number()) continue;
                if (!column.type().equals(was.type())
                        && policy.dependencies()
                                .contains(
                                        SchemaObject.Dependency.onColumn(
                                                now.oid(), column.number())))
                    throw new SqlException(
                                    SqlState.FEATURE_NOT_SUPPORTED,
                                    "cannot alter type of a column used in a policy definition")
                            .withDetail(
                                    edit.namesBefore().descriptions().of(policy)
                                            + " depends on column \""
                                            + was.name()
                                            + '"');
                if (column.name().equals(was.name())) continue;
                if (PolicyText.hasSubquery(sql))
                    sql = PolicyText.renameColumn(sql, oldName, was.name(), column.name());
                else if (now.oid() == policy.parentOid())
                    sql = StoredExpressions.renameColumn(sql, was.name(), column.name());
            }
        return sql;
    }

    private static List<String> qualifiedName(SqlCatalog catalog, SchemaObject object) {
        return List.of(
                catalog.object(SchemaDefinition.class, object.schemaOid())
                        .map(SchemaDefinition::name)
                        .orElse(""),
                object.name());
    }

    private static List<String> qualifiedName(SqlCatalog catalog, RelationDefinition relation) {
        return List.of(catalog.schema(relation.schemaOid()).name(), relation.name());
    }
}
