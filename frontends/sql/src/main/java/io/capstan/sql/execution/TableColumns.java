package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.TableReader;
import java.util.BitSet;

/// One use of a table in a query, and the slots of its columns.
///
/// @param used the positions of the columns that the query reads
public record TableColumns(BaseTable table, String alias, SlotList slots, BitSet used) {
    TableReader reader(Execution execution) {
        return table.reader(execution.context());
    }

    String label() {
        return Identifiers.quote(table.name())
                + (alias.equals(table.name()) ? "" : " " + Identifiers.quote(alias));
    }
}
