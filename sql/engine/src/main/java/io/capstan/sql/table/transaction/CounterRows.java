package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvTransaction;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Changes the counters of sequences, in transactions of their own.
///
/// A counter has no row before its first use, and none after ALTER SEQUENCE has replaced it. A
/// session with an old catalog would then start the sequence over. So a row is only created under
/// its lock, and if the newest catalog still has that counter. The lock must last until the commit:
/// an ALTER SEQUENCE after its loss would leave the row as absent as before.
///
/// @param isCommitted false for a counter that only the session's open transaction knows
record CounterRows(Database database, Predicate<SequenceDefinition> isCommitted) {
    /// The sequence has another counter now, or is gone.
    @SuppressWarnings("serial")
    static final class Replaced extends RuntimeException {
        Replaced() {
            super(null, null, false, false);
        }
    }

    /// Returns the row as it was.
    @Nullable Bytes update(SequenceDefinition sequence, Function<@Nullable Bytes, Bytes> change) {
        Bytes key = Sequences.key(sequence);
        Bytes before =
                database.getAndUpdate(key, stored -> stored == null ? null : change.apply(stored));
        return before != null ? before : updateAlone(sequence, change);
    }

    /// The same, without sharing the commit with other sessions.
    @Nullable Bytes updateAlone(
            SequenceDefinition sequence, Function<@Nullable Bytes, Bytes> change) {
        Bytes key = Sequences.key(sequence);
        return database.computeSeparately(
                        separate -> {
                            Bytes stored =
                                    separate.lock(
                                            database.keyspace(),
                                            key,
                                            KvTransaction.LockMode.EXCLUSIVE);
                            if (stored == null) {
                                if (database.store().allows(Feature.STRICTER_COMMITS))
                                    separate.locks().requireLocksOfAbsentKeys();
                                separate.beginStatement();
                                requireCurrent(sequence, separate);
                            }
                            separate.put(database.keyspace(), key, change.apply(stored));
                            return Optional.ofNullable(stored);
                        })
                .orElse(null);
    }

    void requireCurrent(SequenceDefinition sequence, KvTransaction separate) {
        if (isCommitted.test(sequence) && !hasCounter(database.readCatalog(separate), sequence))
            throw new Replaced();
    }

    static boolean hasCounter(SqlCatalog catalog, SequenceDefinition sequence) {
        return catalog.entry(sequence.oid()).orElse(null) instanceof SequenceDefinition its
                && its.counterId() == sequence.counterId();
    }
}
