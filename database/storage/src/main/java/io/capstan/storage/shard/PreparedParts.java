package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The prepared parts of a shard, indexed by the rows that they reserve.
///
/// Invariant: a row that one attempt writes is neither read nor written by another.
public final class PreparedParts {
    private final RecordSection section;
    private final Partitioning partitioning;
    private final StagedParts staged;
    private final TreeMap<Attempt, TreeMap<Integer, PreparedPart>> byAttempt = new TreeMap<>();
    private final TreeMap<Bytes, PreparedPart> writers = new TreeMap<>();
    private final Map<Bytes, List<Attempt>> keyReaders = new LinkedHashMap<>();
    private final List<PreparedPart> pageReaders = new ArrayList<>();
    private long bytes;
    private int drops;

    PreparedParts(RecordSection section, Partitioning partitioning, StagedParts staged) {
        this.section = section;
        this.staged = staged;
        this.partitioning = partitioning;
    }

    void load() {
        section.forEachStored(stored -> index(PreparedPart.decode(stored)));
    }

    public boolean isEmpty() {
        return byAttempt.isEmpty();
    }

    public boolean contains(Attempt attempt) {
        return byAttempt.containsKey(attempt);
    }

    /// Whether the attempt keeps others waiting. A staged part does not once it has committed.
    public boolean blocks(Attempt attempt) {
        return contains(attempt) && staged.of(attempt).filter(StagedPart::isCommitted).isEmpty();
    }

    /// The attempts with prepared parts, the oldest first.
    public Collection<Attempt> attempts() {
        return Collections.unmodifiableSet(byAttempt.keySet());
    }

    /// The parts of an attempt, by number.
    public List<PreparedPart> of(Attempt attempt) {
        TreeMap<Integer, PreparedPart> parts = byAttempt.get(attempt);
        return parts == null ? List.of() : List.copyOf(parts.values());
    }

    long bytes() {
        return bytes;
    }

    /// The part that writes this key; staged writes are left out.
    public Optional<PreparedPart> partWriting(Bytes key) {
        return Optional.ofNullable(writers.get(key));
    }

    /// An attempt that writes one of these keys and may commit at or before `time`.
    public Optional<Attempt> writerOf(List<Bytes> keys, HybridTime time) {
        for (Bytes key : keys) {
            PreparedPart part = writers.get(key);
            if (part != null && !part.preparedAt().isAfter(time))
                return Optional.of(part.attempt());
        }
        return staged.isEmpty() ? Optional.empty() : staged.lookups().sealedWriterOf(keys, time);
    }

    /// The same for the keys in [from, until); an empty `until` means no bound.
    public Optional<Attempt> writerIn(Bytes from, Bytes until, HybridTime time) {
        for (PreparedPart part : writersIn(from, until).values())
            if (!part.preparedAt().isAfter(time)) return Optional.of(part.attempt());
        return staged.isEmpty()
                ? Optional.empty()
                : staged.lookups().sealedWriterIn(from, until, time);
    }

    /// False if no part reads or writes a row of this range of a range table.
    boolean mayReserveIn(KeyRange range) {
        return !staged.isEmpty()
                || !writersIn(range.from(), range.until()).isEmpty()
                || keyReaders.keySet().stream().anyMatch(range::contains)
                || pageReaders.stream()
                        .flatMap(part -> part.rows().pageReads().stream())
                        .anyMatch(page ->
                                KeyRangeCheck.overlap(range, page.routingKeys()).isPresent());
    }

    private SortedMap<Bytes, PreparedPart> writersIn(Bytes from, Bytes until) {
        if (until.isEmpty()) return writers.tailMap(from);
        return from.compareTo(until) < 0
                ? writers.subMap(from, until)
                : Collections.emptySortedMap();
    }

    /// The attempts that write what the command names or scanned, or have read what it writes.
    public NavigableSet<Attempt> conflictsWith(Command command) {
        TreeSet<Attempt> found = new TreeSet<>();
        for (Bytes key : command.keys()) {
            PreparedPart writer = writers.get(key);
            if (writer != null) found.add(writer.attempt());
        }
        for (Mutation write : command.writes()) addReaders(write.key(), found);
        if (command instanceof TransactionCommand step)
            for (PageRead page : step.rows().pageReads()) addWriters(page, found);
        return found;
    }

    private void addReaders(Bytes key, Set<Attempt> found) {
        found.addAll(keyReaders.getOrDefault(key, List.of()));
        for (PreparedPart part : pageReaders)
            for (PageRead page : part.rows().pageReads())
                if (page.covers(key, partitioning)) found.add(part.attempt());
    }

    private void addWriters(PageRead page, Set<Attempt> found) {
        writersIn(page.keys().from(), page.keys().until())
                .forEach((key, part) -> {
                    if (!found.contains(part.attempt()) && page.covers(key, partitioning))
                        found.add(part.attempt());
                });
    }

    void add(PreparedPart part) {
        section.put(part.key(), part.encode());
        index(part);
    }

    private void index(PreparedPart part) {
        byAttempt.computeIfAbsent(part.attempt(), _ -> new TreeMap<>()).put(part.number(), part);
        for (Mutation write : part.rows().writes()) writers.put(write.key(), part);
        for (KeyRead read : part.rows().keyReads())
            keyReaders.computeIfAbsent(read.key(), _ -> new ArrayList<>(1)).add(part.attempt());
        if (!part.rows().pageReads().isEmpty()) pageReaders.add(part);
        bytes += part.rows().bytes();
        if (part.isOfDrop()) drops++;
    }

    void remove(PreparedPart part) {
        section.delete(part.key());
        byAttempt.computeIfPresent(
                part.attempt(),
                (_, parts) -> {
                    parts.remove(part.number());
                    return parts.isEmpty() ? null : parts;
                });
        for (Mutation write : part.rows().writes()) writers.remove(write.key());
        for (KeyRead read : part.rows().keyReads())
            keyReaders.computeIfPresent(
                    read.key(),
                    (_, readers) -> {
                        readers.remove(part.attempt());
                        return readers.isEmpty() ? null : readers;
                    });
        pageReaders.remove(part);
        bytes -= part.rows().bytes();
        if (part.isOfDrop()) drops--;
    }

    void drainTo(KvBatch batch) {
        section.drainTo(batch);
    }

    boolean hasDrop() {
        return drops > 0;
    }
}
