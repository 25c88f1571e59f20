package io.capstan.sql.plan;

import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.syntax.Query;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// A bound item of FROM.
public sealed interface Source {
    /// The slots that the source writes.
    BitSet slots();

    /// The slots outside the source that it reads: lateral and outer references.
    BitSet dependencies();

    /// A stored table, with one value for each of its columns.
    record Stored(
            BaseTable table,
            String alias,
            List<SlotValue> columns,
            BitSet slots,
            List<List<Conjunct>> guards)
            implements Source {
        public Stored(BaseTable table, String alias, List<SlotValue> columns, BitSet slots) {
            this(table, alias, columns, slots, List.of());
        }

        /// Only the rows that meet the conditions. Nothing later that could leak a row sees the
        /// others.
        public Stored behind(List<Conjunct> conditions) {
            return new Stored(
                    table,
                    alias,
                    columns,
                    slots,
                    Stream.concat(guards.stream(), Stream.of(conditions)).toList());
        }

        @Override
        public BitSet dependencies() {
            return new BitSet();
        }

        /// The columns of the primary key; none if the table has no primary index.
        public List<Expression> primaryKey() {
            return table.primaryIndex().stream()
                    .flatMap(index -> index.parts().stream())
                    .<Expression>map(part -> columns.get(part.column()))
                    .toList();
        }
    }

    /// A subquery or view. An output that is a plain column keeps its slot, so a condition on it
    /// can move into the query unchanged.
    record Derived(LogicalQuery query, BitSet slots, BitSet dependencies, boolean isBarrier)
            implements Source {
        public Derived(LogicalQuery query, BitSet slots, BitSet dependencies) {
            this(query, slots, dependencies, false);
        }

        /// The rows of `from`, with further values.
        public static Derived over(Source from, List<Compute.Output> outputs, boolean isVolatile) {
            var written = (BitSet) from.slots().clone();
            outputs.forEach(output -> written.set(output.slot()));
            var query =
                    new LogicalQuery(
                            from,
                            List.of(),
                            null,
                            List.of(),
                            List.of(),
                            outputs,
                            List.of(),
                            null,
                            List.of(),
                            null,
                            isVolatile);
            return new Derived(query, written, from.dependencies());
        }

        /// No condition that could leak a row moves into the query.
        public Derived asBarrier() {
            return new Derived(query, slots, dependencies, true);
        }

        public Derived withOutput(Compute.Output output) {
            var written = (BitSet) slots.clone();
            written.set(output.slot());
            return new Derived(query.withOutput(output), written, dependencies, isBarrier);
        }
    }

    /// A UNION of any number of queries, or an INTERSECT or EXCEPT of two. Each computes the
    /// `columns`.
    ///
    /// @param depth 1, and 1 more for each set operation that is nested on its left
    record SetOperation(
            Query.SetOperator operator,
            List<Derived> branches,
            boolean all,
            List<Expression> columns,
            int depth,
            BitSet slots,
            BitSet dependencies)
            implements Source {}

    /// Something that can be read in only one way, such as VALUES, a function or a recursion.
    record Fixed(Operator operator, double rows, BitSet slots, BitSet dependencies)
            implements Source {
        public Fixed withOutput(Compute.Output output) {
            var written = (BitSet) slots.clone();
            written.set(output.slot());
            return new Fixed(new Compute(operator, List.of(output)), rows, written, dependencies);
        }
    }

    /// A join. RIGHT JOIN is LEFT with the sides exchanged.
    record Join(
            JoinKind kind,
            Source left,
            Source right,
            List<Conjunct> conditions,
            BitSet slots,
            BitSet dependencies)
            implements Source {}

    /// Which sides keep their rows without a match.
    enum JoinKind {
        INNER,
        LEFT,
        FULL
    }

    static Source oneRow() {
        return new Fixed(SourceOperator.oneRow(), 1, new BitSet(), new BitSet());
    }

    static Join join(JoinKind kind, Source left, Source right, Expression condition) {
        BitSet slots = SlotSets.union(left.slots(), right.slots());
        BitSet read = SlotSets.union(left.dependencies(), right.dependencies());
        condition.addSlotsTo(read);
        return new Join(
                kind,
                left,
                right,
                Conjunct.split(condition),
                slots,
                SlotSets.difference(read, slots));
    }
}
