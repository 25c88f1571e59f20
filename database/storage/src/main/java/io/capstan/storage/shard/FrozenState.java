package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The whole state of a shard that is frozen for a merge. It travels in one entry of the left
/// neighbour's log, so that applying the merge depends on that log alone. Its form is that of a
/// snapshot with a single chunk.
public final class FrozenState {
    /// The most bytes that the two lengths of a row take.
    private static final int ROW_OVERHEAD = 6;

    /// The checksum and the empty bounds of the chunk.
    private static final int HEADER = 6;

    private final ChunkData rows;

    private FrozenState(ChunkData rows) {
        this.rows = rows;
    }

    /// Reads a state from the store; empty if it is larger than `maxBytes`.
    static Optional<FrozenState> read(
            KvStore.View view, StateLayout layout, KeyRange range, HybridTime now, int maxBytes) {
        List<Bytes> keys = new ArrayList<>();
        List<Bytes> values = new ArrayList<>();
        long bytes = HEADER;
        long retainedSince = TransactionOutcomes.retainedSince(now);
        try (StateCursor cursor =
                new StateCursor(view, layout, range, Bytes.EMPTY, retainedSince)) {
            while (cursor.next()) {
                bytes += cursor.key().length() + cursor.value().length() + ROW_OVERHEAD;
                if (bytes > maxBytes) return Optional.empty();
                keys.add(cursor.key());
                values.add(cursor.value());
            }
        }
        return Optional.of(new FrozenState(new ChunkData(Bytes.EMPTY, Bytes.EMPTY, keys, values)));
    }

    Bytes encode() {
        return rows.encode();
    }

    /// Reads what [SplitsAndMerges#export] has returned.
    public static FrozenState decode(Bytes exported) {
        return new FrozenState(ChunkData.decode(exported));
    }

    public ShardDescriptor descriptor() {
        return StoredDescriptor.decode(required(StoreKeys.DESCRIPTOR));
    }

    /// The stamp of the shard's last applied entry.
    public HybridTime stamp() {
        return AppliedState.decode(required(StoreKeys.APPLIED)).stamp();
    }

    /// A time from which on the state has all versions; empty if none was recorded.
    public Optional<HybridTime> gcHorizon() {
        return rows.gcHorizon().map(stored -> new HybridTime(stored.longAt(0)));
    }

    private Bytes required(byte kind) {
        Bytes value = section(kind).get(Bytes.EMPTY);
        if (value != null) return value;
        throw new MalformedDataException("a frozen state lacks its row " + (char) kind);
    }

    /// A copy of the rows of one section, by the rest of their keys.
    SortedMap<Bytes, Bytes> section(byte kind) {
        SortedMap<Bytes, Bytes> found = new TreeMap<>();
        for (int i = 0; i < rows.keys().size(); i++) {
            Bytes key = rows.keys().get(i);
            if (key.at(0) == kind) found.put(key.slice(1, key.length()), rows.values().get(i));
        }
        return found;
    }
}
