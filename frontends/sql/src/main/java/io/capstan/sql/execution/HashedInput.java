package io.capstan.sql.execution;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The input of a [HashLookup] while a statement runs: all in memory, or else read again as often
/// as necessary, up to a limit.
///
/// | the input | the matches of an outer row come from |
/// | --- | --- |
/// | fits into half of the free memory | the hash table |
/// | has an index for the join's keys | that index |
/// | is joined with outer rows that can be [read ahead][OuterBatches] | a hash table of the rows that match the batch, which costs one pass |
/// | otherwise | a pass of their own |
/// | has had [#MAX_PASSES] | a hash table that may use all free memory; beyond it, 53200 |
final class HashedInput {
    /// So a join costs at most this many times the reading of its inner side, whatever its size.
    static final int MAX_PASSES = 32;

    private final HashLookup lookup;
    private final MemoryBudget memory;
    private final Execution execution;
    private JoinTable table;

    /// The keys whose rows are in the table; null if it has all rows.
    private @Nullable Set<List<@Nullable Object>> loadedKeys;

    private int passes;

    HashedInput(HashLookup lookup, MemoryBudget memory, Execution execution) {
        this.lookup = lookup;
        this.memory = memory;
        this.execution = execution;
        table = emptyTable();
        long maxBytes = lookup.overflow() == null ? Long.MAX_VALUE : memory.freeBytes() / 2;
        if (!table.fill(lookup.input(), memory, maxBytes)) loadedKeys = new LinkedHashSet<>();
    }

    private JoinTable emptyTable() {
        memory.releaseAll();
        return new JoinTable(lookup.slots(), lookup.match(), execution);
    }

    /// The rows that match the current outer row.
    Cursor matches(int demand) {
        if (hasMatches()) return table.probe();
        HashLookup.Overflow overflow = Objects.requireNonNull(lookup.overflow());
        if (overflow.usesIndex() || ++passes <= MAX_PASSES)
            return overflow.direct().open(execution, demand);
        loadAll();
        return table.probe();
    }

    /// Whether the table has all rows that the current outer row can match.
    boolean hasMatches() {
        return loadedKeys == null || loadedKeys.contains(lookup.match().probeKey(execution));
    }

    /// Whether [#load] can still serve many outer rows with one pass.
    boolean takesBatches() {
        return loadedKeys != null
                && passes < MAX_PASSES
                && !lookup.match().buildKeys().isEmpty()
                && !Objects.requireNonNull(lookup.overflow()).usesIndex();
    }

    /// Drops the rows of the last batch.
    void clear() {
        table = emptyTable();
        loadedKeys = new LinkedHashSet<>();
    }

    /// Loads the rows of as many of the first `keys` as fit.
    void load(SequencedSet<List<@Nullable Object>> keys) {
        passes++;
        table.fill(lookup.input(), keys, memory, memory.freeBytes() / 2);
        loadedKeys = keys;
    }

    private void loadAll() {
        clear();
        try {
            var _ = table.fill(lookup.input(), memory, Long.MAX_VALUE);
        } catch (SqlException error) {
            if (error.state() != SqlState.OUT_OF_MEMORY) throw error;
            throw error.withContext(
                    "the inner side of a join or subquery, which has no index for the join and has"
                            + " already been read "
                            + MAX_PASSES
                            + " times");
        }
        loadedKeys = null;
    }
}
