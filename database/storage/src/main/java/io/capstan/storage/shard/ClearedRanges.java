package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The [ClearedRange]s of one state of a shard. Each replica removes them by itself, together with
/// the versions that they hide.
///
/// Invariants
/// 1. A range lies within the shard's bounds.
/// 2. Readers see a range for as long as the store has a version that it hides.
/// 3. A range that is not rewritten has no version after its time.
final class ClearedRanges {
    /// Each read and write goes through all ranges, and each chunk of a snapshot carries them.
    static final int MAX_RANGES = 256;

    private final RecordSection records;
    private final Bytes section;
    private final VersionSpan span;

    /// Ordered by their first keys. Reader threads get this list, so it is replaced, never changed.
    private List<ClearedVersions.Span> spans = List.of();

    private final Set<Bytes> removedKeys = new TreeSet<>();

    ClearedRanges(KvStore store, Bytes section, VersionSpan span) {
        this.section = section;
        this.span = span;
        records = new RecordSection(store, section);

        List<ClearedRange> stored = new ArrayList<>();
        records.forEachStored(record -> stored.add(ClearedRange.decode(record)));
        show(stored.stream());
    }

    private void show(Stream<ClearedRange> ranges) {
        spans =
                ranges.map(
                                range -> {
                                    var versions = new VersionSpan(span.section(), range.keys());
                                    return new ClearedVersions.Span(
                                            versions.from(), versions.until(), range);
                                })
                        .sorted(Comparator.comparing(ClearedVersions.Span::from))
                        .toList();
    }

    Stream<ClearedRange> all() {
        return spans.stream().map(ClearedVersions.Span::range);
    }

    boolean contain(Bytes routingKey) {
        return all().anyMatch(range -> range.keys().contains(routingKey));
    }

    boolean overlap(KeyRange keys) {
        return !spans.isEmpty() && all().anyMatch(range -> range.within(keys).isPresent());
    }

    /// See [ClearedVersions].
    KvStore.View over(KvStore.View stored, boolean jumps) {
        return spans.isEmpty() ? stored : new ClearedVersions(stored, spans, jumps);
    }

    void put(ClearedRange range) {
        records.put(range.key(), range.encode());
        show(
                Stream.concat(
                        all().filter(other -> !other.key().equals(range.key())), Stream.of(range)));
    }

    void rowWritten(Bytes routingKey) {
        for (ClearedVersions.Span each : spans) {
            ClearedRange range = each.range();
            if (!range.isRewritten() && range.keys().contains(routingKey))
                put(new ClearedRange(range.keys(), range.time(), true));
        }
    }

    void drainTo(KvBatch batch) {
        records.drainTo(batch);
    }

    /// No reader needs the range's time any more. If it is rewritten, its rows must have been
    /// collected one by one.
    void remove(ClearedRange range, KvBatch batch) {
        var versions = new VersionSpan(span.section(), range.keys());
        if (!range.isRewritten()) batch.deleteRange(versions.from(), versions.until());
        batch.delete(section.concat(range.key()));
        removedKeys.add(range.key());
    }

    /// Forgets the removed ranges that the store no longer has. False if none was removed.
    boolean removalsWritten() {
        if (removedKeys.isEmpty()) return false;
        show(
                all().filter(range ->
                        !removedKeys.contains(range.key())
                                || records.stored(range.key()).isPresent()));
        removedKeys.clear();
        return true;
    }

    /// For a split or merge: replaces the records in a section by the ranges' parts within these
    /// bounds. That also undoes removals earlier in the batch, whose rows a merge has copied.
    void copyTo(Bytes target, KeyRange bounds, KvBatch batch) {
        all().forEach(range -> {
            batch.delete(target.concat(range.key()));
            range.within(bounds)
                    .ifPresent(part -> batch.put(target.concat(part.key()), part.encode()));
        });
    }
}
