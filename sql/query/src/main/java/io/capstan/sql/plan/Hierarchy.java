package io.capstan.sql.plan;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.IndexRange;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/// A table with its partitions or children, as the planner sees it. All tables in it show their
/// rows with the columns of the one that the query names.
public sealed interface Hierarchy {
    /// A table for which [BaseTable#hasDescendants] can be true.
    interface Owner {
        Hierarchy hierarchy();
    }

    /// One table with rows of its own.
    ///
    /// @param located the same with values for `tableoid` and `ctid`, which shards cannot give
    record Member(BaseTable plain, BaseTable located) implements Hierarchy {}

    /// Several tables. They are made on demand, since most may be pruned.
    ///
    /// @param keys those of a partitioned table, of which only the texts and types mean something
    /// @param select adds the numbers of the children that can have a key in the range
    record Branch(
            int size,
            IntFunction<Hierarchy> child,
            List<Expression> keys,
            BiConsumer<IndexRange, BitSet> select)
            implements Hierarchy {}
}
