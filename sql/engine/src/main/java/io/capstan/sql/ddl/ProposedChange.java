package io.capstan.sql.ddl;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What `ALTER TABLE … SET (…)` would make of a table, by the checks and warnings of that
/// statement. It changes and locks nothing.
public final class ProposedChange {
    /// The storage and the policy that the options lead to.
    record Target(TableStorage storage, TablePolicy policy, boolean copies) {}

    private static final String HINT =
            "Write them as in ALTER TABLE SET (…), such as replication = 'multi_primary'.";

    /// They say what a consistent table does on a side that is cut off.
    private static final List<String> OF_CONSISTENT_TABLES = List.of("on_partition", "stamps");

    private final TableDefinition before;
    private final List<String> options;
    private final List<Finding> losses = new ArrayList<>();
    private final SchemaEdit edit;
    private final Target target;

    private ProposedChange(
            TableDefinition before,
            List<String> options,
            WriteContext context,
            SessionAccess access) {
        this.before = before;
        this.options = options;
        edit = SchemaEdit.readOnly(context, access, notice -> addLoss(notice.message()));
        target = new PolicyAlteration(edit).propose(before, options);
        if (!copies()) return;
        new ConversionObstacles(edit, before, target.storage()).warnOfLosses();
        addLostOptions();
    }

    /// Takes options as `name=value`, and only from the table's owner.
    public static ProposedChange of(
            TableDefinition table,
            List<String> options,
            WriteContext context,
            SessionAccess access) {
        if (!access.isSuperuser() && !access.rights().administers(table))
            throw access.denial("must be owner of table " + table.name());
        if (table.storage().isTemporary()) throw TemporaryEdits.noPolicy();
        return new ProposedChange(table, options, context, access);
    }

    /// From the text between the parentheses of `SET (…)` to `name=value`.
    public static List<String> parse(String options) {
        try {
            List<Statement> parsed = Parser.parse("ALTER TABLE t SET (" + options + "\n)");
            if (parsed.size() == 1
                    && parsed.getFirst() instanceof Ddl.AlterTable alter
                    && alter.actions().size() == 1
                    && alter.actions().getFirst() instanceof AlterAction.SetOptions set)
                return ofPolicy(set.options());
        } catch (SqlException error) {
            throw error.withoutPosition().withHint(HINT);
        }
        throw otherOptions();
    }

    static List<String> ofPolicy(List<Option> options) {
        if (StorageOptions.others(options).size() < options.size()) throw otherOptions();
        List<String> texts = TableOptions.asText(options);
        var _ = TableOptions.of(texts); // Refuses an option that is given twice.
        return texts;
    }

    private static SqlException otherOptions() {
        return new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "only the options of a table's policy are allowed here")
                .withHint(HINT);
    }

    /// The catalog as it would be after all these changes.
    public static SqlCatalog applyAll(SqlCatalog catalog, Collection<ProposedChange> changes) {
        return catalog.withAll(changes.stream().map(ProposedChange::table).toList());
    }

    /// One statement for the changes, of which there is at least one.
    public static String command(Collection<ProposedChange> changes) {
        ProposedChange first = changes.iterator().next();
        if (changes.size() == 1)
            return "ALTER TABLE " + first.sqlName() + " SET " + asSql(first.options);
        List<String> common = new ArrayList<>(first.options);
        changes.forEach(change -> common.retainAll(change.options));
        var tables = new StringJoiner(", ");
        for (ProposedChange change : changes) {
            List<String> own = new ArrayList<>(change.options);
            own.removeAll(common);
            tables.add(change.sqlName() + (own.isEmpty() ? "" : " WITH " + asSql(own)));
        }
        return "ALTER TABLES " + tables + (common.isEmpty() ? "" : " SET " + asSql(common));
    }

    private static String asSql(List<String> options) {
        return options.stream()
                .map(option -> option.replace("'", "''").replaceFirst("=", " = '") + "'")
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String sqlName() {
        return NodeNeed.sqlName(edit.catalog(), before.schemaOid(), before.name());
    }

    public TableDefinition before() {
        return before;
    }

    /// The definition afterwards, whose keyspace need not exist.
    public TableDefinition table() {
        return new AvailableTables(edit)
                .withTyingIndexes(before.withStorage(target.storage()), _ -> copies());
    }

    public TablePolicy policy() {
        return target.policy();
    }

    /// Whether the rows would move.
    public boolean copies() {
        return target.copies();
    }

    public List<String> options() {
        return options;
    }

    /// The same with a further option.
    public ProposedChange with(String option) {
        return new ProposedChange(
                before,
                Stream.concat(options.stream(), Stream.of(option)).toList(),
                edit.context(),
                edit.access());
    }

    /// `after` has the other tables as the same statement would leave them.
    public List<Finding> obstacles(SqlCatalog after) {
        return copies()
                ? new ConversionObstacles(edit, before, target.storage(), after).all()
                : List.of();
    }

    /// What the table and its indexes give up.
    public List<Finding> losses() {
        List<Finding> all = new ArrayList<>(losses);
        TableDefinition after = table();
        for (IndexDefinition index : after.indexes())
            if (after.hasCells() && !index.isPrimary() && !index.isCheckedLater())
                AvailableTables.limitOf(after, index)
                        .ifPresent(notice ->
                                all.add(
                                        new Finding(
                                                Finding.Kind.INDEX,
                                                index.name(),
                                                notice.message(),
                                                "index a generated column that has what queries search for, or name plain columns in the option tied; an update of one can then undo a concurrent update of another")));
        return all;
    }

    private void addLostOptions() {
        Set<String> kept = PolicyAlteration.asMap(target.storage().options()).keySet();
        Set<String> named = PolicyAlteration.asMap(options).keySet();
        TablePolicy policy = edit.database().store().policy(before.storage().keyspace().name());
        Map<String, String> lost =
                new PolicyAlteration(edit).presentOptions(before.storage(), policy);
        lost.keySet().removeIf(name -> kept.contains(name) || named.contains(name));
        if (!target.storage().keyspace().transactional())
            for (String option : ObjectProperty.STORAGE_OPTIONS.of(edit.catalog(), before.oid())) {
                String[] parts = option.split("=", 2);
                if (OF_CONSISTENT_TABLES.contains(parts[0])) lost.put(parts[0], parts[1]);
            }
        if (!lost.isEmpty())
            addLoss("its options " + asSql(PolicyAlteration.asText(lost)) + " no longer apply");
    }

    /// The row names the table already.
    private void addLoss(String text) {
        losses.add(
                new Finding(
                        Finding.Kind.LOSS,
                        before.name(),
                        text.replace("table \"" + before.name() + "\": ", ""),
                        ""));
    }
}
