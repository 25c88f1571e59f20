package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnScope.Origin;
import io.capstan.sql.advice.ColumnScope.Output;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one statement does with the columns of tables, also through views, subqueries and WITH.
/// [UseFinder] fills it.
public final class ColumnUses {
    /// Where an assigned value comes from.
    enum Value {
        /// The client sends it.
        GIVEN,
        PRESENT_TIME,
        /// It is computed from the column's old value.
        OLD_VALUE,
        /// It is computed from other columns or rows.
        OTHER
    }

    /// What a statement, or a clause of ON CONFLICT or MERGE, does to rows.
    enum Action {
        INSERT,
        /// It looks for the row first.
        INSERT_IF_ABSENT,
        UPDATE,
        /// The update of ON CONFLICT or MERGE, which the option `updates` does not concern.
        UPSERT,
        DELETE
    }

    /// Columns are given by their numbers.
    ///
    /// @param tested those that its conditions read
    /// @param fixed those that its WHERE requires to equal one value
    /// @param countedOids the tables of whose rows it stores an aggregate
    /// @param returned null without RETURNING
    record Write(
            int tableOid,
            Action action,
            SortedMap<Integer, Value> assigned,
            List<Integer> tested,
            List<Integer> fixed,
            List<Integer> countedOids,
            @Nullable List<Integer> returned) {}

    /// A use of the order of a column's values.
    ///
    /// @param how as in "it sorts by"
    /// @param onlyBreaksTies whether another sort key comes first
    record Ordering(Origin column, String how, boolean onlyBreaksTies) {}

    final SortedSet<Integer> tableOids = new TreeSet<>();
    final SortedSet<Integer> lockedOids = new TreeSet<>();
    final List<Write> writes = new ArrayList<>();
    final List<Ordering> orderings = new ArrayList<>();

    /// Set if the statement is a query of one stored column.
    @Nullable Origin soleOutput;

    private ColumnUses() {}

    /// It has no uses unless it is a query or changes rows.
    public static ColumnUses of(Statement statement, Namespace names) {
        var uses = new ColumnUses();
        List<Output> outputs =
                new UseFinder(uses).statement(statement, new ColumnScope(names, null));
        if (statement instanceof Query && outputs.size() == 1)
            uses.soleOutput = outputs.getFirst().origin();
        return uses;
    }

    public boolean includeTable(int oid) {
        return tableOids.contains(oid);
    }

    Stream<Write> writesTo(TableDefinition table) {
        return writes.stream().filter(write -> write.tableOid() == table.oid());
    }
}
