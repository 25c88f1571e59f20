package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.TableReader;
import java.util.BitSet;

/// One use of a table in a query, and the slots of its columns.
///
/// @param used the positions of the columns that the query reads
/// @param filterOnly those of them that only the conditions of the scan itself read
public record TableColumns(
        BaseTable table, String alias, SlotList slots, BitSet used, BitSet filterOnly) {
    TableReader reader(Execution execution) {
        TableReader reader = table.reader(execution.context());
        ExecutionStatistics statistics = execution.statistics();
        return statistics == null
                ? reader
                : reader.counting(statistics.of(this).traffic(), execution.context());
    }

    String label() {
        return Identifiers.quote(table.name())
                + (alias.equals(table.name()) ? "" : " " + Identifiers.quote(alias));
    }
}
