package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.table.transaction.Sequences.Block;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The values of sequences that a node keeps on its disk, for a start without a majority.
///
/// Invariant: a value leaves the disk before it is given out. Half of them leave at a time, so
/// further starts find some too.
public final class SpareValues {
    /// Beyond so many sequences the oldest is forgotten, which has most likely been dropped.
    private static final int MAX_SEQUENCES = 4_096;

    /// One small file of the node. Many threads call it at once.
    public interface File {
        File NONE = _ -> false;

        /// Replaces the content, which is empty at first. Returns whether the new one is durable.
        boolean update(UnaryOperator<Bytes> change);
    }

    /// `epoch` is that of [SequenceBlocks].
    private record Spare(long epoch, long first, long count) {}

    private final File file;

    SpareValues(File file) {
        this.file = file;
    }

    /// Keeps the last quarter of the block in place of earlier spares, and returns the rest. Those
    /// may be void after a recovery.
    Block setAside(Database database, long epoch, Block block) {
        Block kept = block.withoutFirst(block.count() - block.count() / 4);
        boolean[] mayBeKept = {false};
        var _ =
                update(spares -> {
                    mayBeKept[0] = true;
                    spares.putLast(
                            idOf(database, block.sequence()),
                            new Spare(epoch, kept.first(), kept.count()));
                    if (spares.size() > MAX_SEQUENCES) spares.pollFirstEntry();
                });
        return mayBeKept[0]
                ? new Block(block.sequence(), block.first(), block.count() - kept.count())
                : block;
    }

    /// Empty if there are none of this epoch.
    Optional<Block> take(Database database, SequenceDefinition sequence, long epoch) {
        List<Block> taken = new ArrayList<>();
        boolean isDurable =
                update(spares ->
                        spares.computeIfPresent(
                                idOf(database, sequence),
                                (_, spare) -> {
                                    if (spare.epoch != epoch || spare.count == 0) return spare;
                                    long half = Math.ceilDiv(spare.count, 2);
                                    taken.add(new Block(sequence, spare.first, half));
                                    Block rest =
                                            new Block(sequence, spare.first, spare.count)
                                                    .withoutFirst(half);
                                    return new Spare(epoch, rest.first(), rest.count());
                                }));
        return taken.stream().findFirst().filter(_ -> isDurable);
    }

    private static long idOf(Database database, SequenceDefinition sequence) {
        SequenceDefinition.Options options = sequence.options();
        return KeyHash.of(
                new WireWriter()
                        .text(database.name())
                        .i32(sequence.counterId())
                        .i64(options.increment())
                        .i64(options.min())
                        .i64(options.max())
                        .take());
    }

    private boolean update(Consumer<SequencedMap<Long, Spare>> change) {
        return file.update(stored -> {
            SequencedMap<Long, Spare> spares = decode(stored);
            change.accept(spares);
            var out = new WireWriter();
            spares.forEach(
                    (id, spare) -> out.i64(id).i64(spare.epoch).i64(spare.first).i64(spare.count));
            Bytes content = out.take();
            return Bytes.ofLong(KeyHash.of(content)).concat(content);
        });
    }

    /// A damaged file has no spares.
    private static SequencedMap<Long, Spare> decode(Bytes stored) {
        SequencedMap<Long, Spare> spares = new LinkedHashMap<>();
        var in = new WireReader(stored);
        if (stored.length() < Long.BYTES
                || in.i64() != KeyHash.of(stored.slice(Long.BYTES, stored.length()))) return spares;
        while (in.remaining() > 0) spares.put(in.i64(), new Spare(in.i64(), in.i64(), in.i64()));
        return spares;
    }
}
