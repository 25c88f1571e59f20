package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the updates of which one state of a row has several copies, in its [UpdateArchive] or
/// beside it. Its caller reads the chunks. A large archive is read in several passes, each for a
/// share of the ids.
@Internal
public final class DuplicateSearch {
    /// A pass keeps about so many stored bytes of records in memory.
    private static final int PASS_BYTES = 4 << 20;

    private static final int KEYS_PER_STEP = 16;

    private record Chunk(Dot series, int number) {}

    private final Bytes key;
    private final ArchiveRows rows;
    private final CrdtState state;
    private final List<Chunk> chunks = new ArrayList<>();
    private final long passes;
    private final SortedMap<RequestId, Bytes> seenInPass = new TreeMap<>();
    private final SortedMap<RequestId, UpdateRecord> duplicated = new TreeMap<>();
    private long pass;
    private int nextChunk;

    public DuplicateSearch(VersionedRow row, ArchiveRows rows) {
        key = row.key();
        this.rows = rows;
        state = CrdtState.of(row);
        state.archive.series.forEach((first, series) -> {
            for (int i = 0; i < series.chunks(); i++) chunks.add(new Chunk(first, i));
        });
        passes = chunks.isEmpty() ? 0 : 1 + state.archive.bytes() / PASS_BYTES;
    }

    /// Whether a replica that holds these writes has got every chunk that it will ever get. One
    /// that it lacks then was no longer needed.
    public boolean canRunWith(VectorClock held, Horizon horizon) {
        return state.archive.series.values().stream()
                .allMatch(each -> each.isIn(held) || horizon.isComplete(each.writtenMillis()));
    }

    /// The chunks to read next; none once the search is over.
    public List<Bytes> nextKeys() {
        if (pass == passes) return List.of();
        return chunks
                .subList(nextChunk, Math.min(chunks.size(), nextChunk + KEYS_PER_STEP))
                .stream()
                .map(chunk -> rows.key(key, chunk.series, chunk.number))
                .toList();
    }

    /// The rows of the first `keys` of [#nextKeys].
    public void found(int keys, List<VersionedRow> found) {
        for (VersionedRow chunk : found) ArchiveRows.read(chunk, this::visit);
        nextChunk += keys;
        if (nextChunk < chunks.size()) return;
        state.updates.records.forEach((id, record) -> visit(id, CrdtStateCodec.encode(record)));
        seenInPass.clear();
        nextChunk = 0;
        pass++;
    }

    private void visit(RequestId id, Bytes record) {
        long mixed = (id.client().value() + id.number()) * 0x9e3779b97f4a7c15L;
        if ((mixed >>> 32) % passes != pass) return;
        Bytes earlier = seenInPass.putIfAbsent(id, Bytes.wrap(record.toArray()));
        if (earlier == null) return;
        UpdateRecord both =
                CrdtStateCodec.decodeRecord(earlier).join(CrdtStateCodec.decodeRecord(record));
        if (both.isDuplicated()) duplicated.merge(id, both, UpdateRecord::join);
    }

    /// Checks a later state of the row, unless that has met further old copies.
    void applyTo(Bytes laterKey, CrdtState later, long nowMillis) {
        if (!laterKey.equals(key)
                || pass < passes
                || !later.archive.isUnchecked()
                || !state.clock.covers(later.archive.unchecked)) return;
        // A removal may have seen one copy only.
        duplicated.forEach((id, record) ->
                later.updates.records.merge(id, record.keptUntil(nowMillis), UpdateRecord::join));
        later.archive.unchecked = VectorClock.EMPTY;
        later.completeRemovals();
    }
}
