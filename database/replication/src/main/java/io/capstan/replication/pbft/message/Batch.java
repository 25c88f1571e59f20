package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Digests;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The requests that get one sequence number. A batch names the digest of its predecessor, so its
/// own digest stands for the whole history up to it.
///
/// Its entries in the log are its commands, or the next descriptor, and a last one that closes the
/// batch. They are stamped `stamp`, `stamp + 1` and so on. Reads see the state after the batch.
public final class Batch {
    /// The most bytes of a batch: the largest request fits, and the batch fits into a frame.
    public static final int MAX_BYTES = 5 << 20;

    /// What a request or the header weighs beside its bytes.
    public static final int OVERHEAD_BYTES = 128;

    private static final Bytes COMMAND = Bytes.utf8("c");
    private static final Bytes READ = Bytes.utf8("r");

    private final long sequence;
    private final Bytes parent;
    private final HybridTime stamp;
    private final long firstView;
    private final List<Bytes> commands;
    private final List<Bytes> reads;
    private final Optional<ShardDescriptor> descriptor;
    private final List<Bytes> requests;
    private final Bytes digest;
    private final long weight;

    /// `commandDigests` must be those of `commands`; [#of] computes them.
    public Batch(
            long sequence,
            Bytes parent,
            HybridTime stamp,
            long firstView,
            List<Bytes> commands,
            List<Bytes> commandDigests,
            List<Bytes> reads,
            Optional<ShardDescriptor> descriptor) {
        this.sequence = sequence;
        this.parent = parent;
        this.stamp = stamp;
        this.firstView = firstView;
        this.commands = List.copyOf(commands);
        this.reads = List.copyOf(reads);
        this.descriptor = descriptor;
        List<Bytes> all = new ArrayList<>(commands.size() + reads.size());
        long bytes = OVERHEAD_BYTES * (1L + commands.size() + reads.size());
        for (Bytes command : commands) bytes += command.length();
        all.addAll(commandDigests);
        all.addAll(reads);
        requests = Collections.unmodifiableList(all);
        weight = bytes;
        digest = computeDigest();
    }

    /// `commands` are encoded, and `reads` are [digests][#digestOfRead]. `firstView` is the view in
    /// which the members after this batch began their work.
    public static Batch of(
            long sequence,
            Bytes parent,
            HybridTime stamp,
            long firstView,
            List<Bytes> commands,
            List<Bytes> reads,
            Optional<ShardDescriptor> descriptor) {
        List<Bytes> digests = new ArrayList<>(commands.size());
        for (Bytes command : commands) digests.add(digestOfCommand(command));
        return new Batch(sequence, parent, stamp, firstView, commands, digests, reads, descriptor);
    }

    public static Bytes digestOfCommand(Bytes encoded) {
        return Digests.sha256(COMMAND, encoded);
    }

    /// Only the place of a read is agreed on, so its tag is all that counts.
    public static Bytes digestOfRead(Bytes encodedTag) {
        return Digests.sha256(READ, encodedTag);
    }

    private Bytes computeDigest() {
        WireWriter out = new WireWriter(OVERHEAD_BYTES + requests.size() * Digests.BYTES);
        out.varint(sequence).raw(parent).i64(stamp.value()).varint(firstView);
        out.varint(commands.size()).varint(reads.size());
        requests.forEach(out::raw);
        descriptor.ifPresent(next -> ShardDescriptorCodec.INSTANCE.write(next, out));
        return Digests.sha256(out.take());
    }

    public long sequence() {
        return sequence;
    }

    public Bytes parent() {
        return parent;
    }

    public HybridTime stamp() {
        return stamp;
    }

    public long firstView() {
        return firstView;
    }

    public List<Bytes> commands() {
        return commands;
    }

    public List<Bytes> reads() {
        return reads;
    }

    public Optional<ShardDescriptor> descriptor() {
        return descriptor;
    }

    /// The digests of the commands, and then of the reads.
    public List<Bytes> requests() {
        return requests;
    }

    public Bytes digest() {
        return digest;
    }

    /// At least its size in a message or in the log.
    public long weight() {
        return weight;
    }

    public int entries() {
        return commands.size() + (descriptor.isPresent() ? 2 : 1);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Batch that && digest.equals(that.digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }

    @Override
    public String toString() {
        return sequence + ":" + Chain.abbreviate(digest) + " of " + requests.size();
    }
}
