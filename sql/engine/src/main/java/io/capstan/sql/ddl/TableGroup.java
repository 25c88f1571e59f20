package io.capstan.sql.ddl;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// ALTER TABLES: changes the policies of several tables, in an order that their foreign keys allow.
///
/// It checks all of them before it changes the first. A step changes one table as ALTER TABLE does,
/// or all tables of a cycle of foreign keys, whose writers then wait during the copy.
public final class TableGroup {
    private final SchemaEdit edit;
    private final AlterTables statement;
    private final SortedMap<Integer, ProposedChange> changes = new TreeMap<>();

    TableGroup(SchemaEdit edit, AlterTables statement) {
        this.edit = edit;
        this.statement = statement;
        List<String> common = ProposedChange.ofPolicy(statement.options());
        if (statement.schema() != null) {
            String name = statement.schema();
            int oid = edit.catalog().schema(name).orElseThrow(() -> Schemas.undefined(name)).oid();
            tablesIn(edit.catalog(), oid).forEach(table -> add(table, common));
        }
        for (AlterTables.Table table : statement.tables()) {
            Map<String, String> options = PolicyAlteration.asMap(common);
            options.putAll(PolicyAlteration.asMap(ProposedChange.ofPolicy(table.options())));
            add(edit.requireTable(table.name()), PolicyAlteration.asText(options));
        }
    }

    /// Statements that have the same effect if they run in this order.
    public static List<Ddl> steps(
            AlterTables statement, WriteContext context, SessionAccess access) {
        var group = new TableGroup(SchemaEdit.readOnly(context, access, _ -> {}), statement);
        return group.checkedSteps().stream().map(group::asStatement).toList();
    }

    /// In the order of their names.
    public static List<TableDefinition> tablesIn(SqlCatalog catalog, int schemaOid) {
        return catalog.tables().stream()
                .filter(table -> table.schemaOid() == schemaOid && !table.isMaterializedView())
                .sorted(Comparator.comparing(TableDefinition::name))
                .toList();
    }

    private void add(TableDefinition table, List<String> options) {
        if (changes.put(
                        table.oid(),
                        ProposedChange.of(table, options, edit.context(), edit.access()))
                != null)
            throw SqlErrors.of(
                    SqlState.DUPLICATE_TABLE, "table \"%s\" is named more than once", table.name());
    }

    /// All steps in the running transaction.
    void alter() {
        var alteration = new PolicyAlteration(edit);
        for (List<ProposedChange> step : checkedSteps())
            if (asStatement(step) instanceof Ddl.AlterTable one) alteration.run(one);
            else alteration.convertTogether(step);
    }

    private List<List<ProposedChange>> checkedSteps() {
        requireNoObstacles();
        List<List<ProposedChange>> steps = new ArrayList<>();
        SortedSet<Integer> pending = new TreeSet<>(changes.keySet());
        while (!pending.isEmpty()) {
            SortedSet<Integer> next = pending;
            for (int oid : pending) {
                SortedSet<Integer> needed = new TreeSet<>();
                addWithPredecessors(oid, pending, needed);
                if (needed.size() <= next.size()) next = needed;
                if (next.size() == 1) break;
            }
            List<ProposedChange> step = next.stream().map(this::change).toList();
            if (step.size() > 1 && !step.getFirst().table().hasCells()) throw cycle(step);
            steps.add(step);
            pending.removeAll(next);
        }
        return steps;
    }

    private void requireNoObstacles() {
        SqlCatalog after = ProposedChange.applyAll(edit.catalog(), changes.values());
        String obstacles =
                changes.values().stream()
                        .flatMap(change ->
                                change.obstacles(after).stream()
                                        .map(each ->
                                                "table \""
                                                        + change.table().name()
                                                        + "\": "
                                                        + each.text()))
                        .collect(Collectors.joining("\n"));
        if (!obstacles.isEmpty())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot convert all of these tables, so none was changed")
                    .withDetail(obstacles)
                    .withHint(
                            "capstan_advise_schema() gives a statement for those that can be converted.");
    }

    /// A consistent table cannot reference an available one. So children become available before
    /// their parents, and consistent after them.
    private void addWithPredecessors(int oid, Set<Integer> pending, Set<Integer> found) {
        if (!found.add(oid) || !changesKind(oid)) return;
        Stream<Integer> others =
                change(oid).table().hasCells()
                        ? edit.catalog().referencesTo(oid).stream().map(from -> from.child().oid())
                        : edit.table(oid).foreignKeys().stream().map(ForeignKey::parentOid);
        others.filter(other -> pending.contains(other) && changesKind(other))
                .forEach(other -> addWithPredecessors(other, pending, found));
    }

    private boolean changesKind(int oid) {
        return edit.table(oid).hasCells() != change(oid).table().hasCells();
    }

    private ProposedChange change(int oid) {
        return Objects.requireNonNull(changes.get(oid));
    }

    private static SqlException cycle(List<ProposedChange> step) {
        return SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot convert available tables that reference each other: %s",
                        step.stream()
                                .map(change -> change.table().name())
                                .collect(Collectors.joining(", ")))
                .withHint(
                        "Drop one foreign key of the cycle, convert the tables, and add it again.");
    }

    private Ddl asStatement(List<ProposedChange> step) {
        List<AlterTables.Table> tables = step.stream().map(this::asTable).toList();
        return tables.size() > 1
                ? new AlterTables(null, tables, statement.options())
                : new Ddl.AlterTable(
                        Ddl.ObjectKind.TABLE,
                        tables.getFirst().name(),
                        false,
                        List.of(new AlterAction.SetOptions(tables.getFirst().options())));
    }

    private AlterTables.Table asTable(ProposedChange change) {
        TableDefinition table = change.table();
        return new AlterTables.Table(
                new QualifiedName(
                        null,
                        edit.catalog().schema(table.schemaOid()).name(),
                        table.name(),
                        SqlException.NO_POSITION),
                DumpedPolicies.parse(change.options()));
    }
}
