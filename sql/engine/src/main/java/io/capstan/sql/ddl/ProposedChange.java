package io.capstan.sql.ddl;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// What `ALTER TABLE … SET (…)` would make of a table, by the checks and warnings of that
/// statement. It changes and locks nothing.
///
/// @param table the definition afterwards, whose keyspace need not exist
/// @param copies whether the rows would move
public record ProposedChange(
        TableDefinition table,
        TablePolicy policy,
        boolean copies,
        List<Finding> findings,
        String command) {
    /// The storage and the policy that the options lead to.
    record Target(TableStorage storage, TablePolicy policy, boolean copies) {}

    public static ProposedChange of(
            TableDefinition table, String options, WriteContext context, SessionAccess access) {
        if (table.storage().isTemporary()) throw TemporaryEdits.noPolicy();
        List<Finding> findings = new ArrayList<>();
        SchemaEdit edit =
                SchemaEdit.readOnly(
                        context,
                        access,
                        notice ->
                                findings.add(
                                        new Finding(
                                                Finding.Kind.LOSS,
                                                table.name(),
                                                notice.message(),
                                                "")));
        List<String> written = parse(options);
        Target target = new PolicyAlteration(edit).propose(table, written);
        TableDefinition after = table.withStorage(target.storage());
        if (target.copies()) {
            var obstacles = new ConversionObstacles(edit, table, target.storage());
            findings.addAll(obstacles.all());
            obstacles.warnOfLosses();
        }
        for (IndexDefinition index : after.indexes())
            if (after.hasCells() && !index.isPrimary() && !index.isCheckedLater())
                AvailableTables.limitOf(after, index)
                        .ifPresent(notice ->
                                findings.add(
                                        new Finding(
                                                Finding.Kind.INDEX,
                                                index.name(),
                                                notice.message(),
                                                "index a generated column that has what queries search for")));
        String list =
                written.stream()
                        .map(option -> option.replace("'", "''").replaceFirst("=", " = '") + "'")
                        .collect(Collectors.joining(", "));
        return new ProposedChange(
                after,
                target.policy(),
                target.copies(),
                findings,
                "ALTER TABLE "
                        + NodeNeed.sqlName(edit.catalog(), table.schemaOid(), table.name())
                        + " SET ("
                        + list
                        + ")");
    }

    private static List<String> parse(String options) {
        String hint =
                "Write them as in ALTER TABLE SET (…), such as $$replication = 'multi_primary'$$.";
        try {
            List<Statement> parsed = Parser.parse("ALTER TABLE t SET (" + options + "\n)");
            if (parsed.size() == 1
                    && parsed.getFirst() instanceof Ddl.AlterTable alter
                    && alter.actions().size() == 1
                    && alter.actions().getFirst() instanceof AlterAction.SetOptions set
                    && StorageOptions.others(set.options()).size() == set.options().size())
                return TableOptions.asText(set.options());
        } catch (SqlException error) {
            throw error.withoutPosition().withHint(hint);
        }
        throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "the advisor takes only the options of a table's policy")
                .withHint(hint);
    }
}
