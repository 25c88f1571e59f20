package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The end of the replica's log, in memory: the chain of batches after the `anchor`, which is the
/// stable checkpoint or a later snapshot. The first of them are committed.
///
/// Invariant: a batch that the replica has pre-prepared stays durable until its sequence number is
/// committed, because a later view may choose it. If another one takes its place in the log, it is
/// *displaced* into the hard state.
final class BatchLog {
    /// Beyond this the oldest displaced batches are forgotten.
    private static final long MAX_DISPLACED_BYTES = 4L * Batch.MAX_BYTES;

    /// `ticket`: the batch is durable once this is.
    record Logged(Batch batch, List<Entry> entries, Checkpoint end, long ticket) {}

    private final List<Logged> batches = new ArrayList<>();
    private final List<Batch> displaced;
    private Checkpoint anchor;
    private Checkpoint committed;

    BatchLog(HardState hard) {
        anchor = hard.anchor();
        committed = anchor;
        displaced = new ArrayList<>(hard.displaced());
    }

    Checkpoint anchor() {
        return anchor;
    }

    Checkpoint committed() {
        return committed;
    }

    Checkpoint last() {
        return batches.isEmpty() ? anchor : batches.getLast().end();
    }

    @Nullable Logged at(long sequence) {
        long place = sequence - anchor.sequence() - 1;
        return place < 0 || place >= batches.size() ? null : batches.get((int) place);
    }

    @Nullable Checkpoint endOf(long sequence) {
        if (sequence == anchor.sequence()) return anchor;
        Logged logged = at(sequence);
        return logged == null ? null : logged.end();
    }

    boolean holds(long sequence, Bytes digest) {
        Checkpoint end = endOf(sequence);
        return end != null && end.digest().equals(digest);
    }

    /// A batch of the log, or a displaced one.
    @Nullable Batch find(long sequence, Bytes digest) {
        Logged logged = at(sequence);
        if (logged != null && logged.batch().digest().equals(digest)) return logged.batch();
        for (Batch batch : displaced)
            if (batch.sequence() == sequence && batch.digest().equals(digest)) return batch;
        return null;
    }

    /// The members that this batch brings, if their epoch is later than the given one.
    Optional<ShardDescriptor> membersAfter(long sequence, long epoch) {
        Logged logged = at(sequence);
        return logged == null
                ? Optional.empty()
                : logged.batch().descriptor().filter(next -> next.epoch() > epoch);
    }

    void add(Batch batch, List<Entry> entries, long ticket) {
        Invariant.check(
                batch.sequence() == last().sequence() + 1 && batch.parent().equals(last().digest()),
                "batch %s does not follow %s",
                batch,
                last());
        batches.add(new Logged(batch, entries, last().after(batch), ticket));
        displaced.remove(batch);
    }

    /// Removes the batches after a sequence number; those that are `promised` are displaced.
    void truncateAfter(long sequence, Predicate<Batch> promised) {
        Invariant.check(
                sequence >= committed.sequence(),
                "truncation after %s, committed %s",
                sequence,
                committed.sequence());
        while (last().sequence() > sequence) {
            Batch batch = batches.removeLast().batch();
            if (promised.test(batch)) displaced.add(batch);
        }
        while (displaced.stream().mapToLong(Batch::weight).sum() > MAX_DISPLACED_BYTES)
            displaced.removeFirst();
    }

    Logged commitNext() {
        Logged next = Objects.requireNonNull(at(committed.sequence() + 1));
        committed = next.end();
        displaced.removeIf(batch -> batch.sequence() <= committed.sequence());
        return next;
    }

    /// Drops committed batches from memory.
    void anchorAt(long sequence) {
        if (sequence <= anchor.sequence()) return;
        List<Logged> older = batches.subList(0, (int) (sequence - anchor.sequence()));
        anchor = older.getLast().end();
        older.clear();
    }

    void restartAt(Checkpoint snapshot) {
        batches.clear();
        anchor = snapshot;
        committed = snapshot;
        displaced.removeIf(batch -> batch.sequence() <= snapshot.sequence());
    }

    /// The digests from the anchor to the last committed batch.
    Chain committedChain() {
        List<Bytes> digests = new ArrayList<>();
        digests.add(anchor.digest());
        for (Logged logged : batches.subList(0, (int) (committed.sequence() - anchor.sequence())))
            digests.add(logged.end().digest());
        return new Chain(anchor.sequence(), digests);
    }

    /// Of the uncommitted batches up to a sequence number.
    long openBytes(long upTo) {
        long bytes = 0;
        for (Logged logged : batches)
            if (logged.end().sequence() > committed.sequence() && logged.end().sequence() <= upTo)
                bytes += logged.batch().weight();
        return bytes;
    }

    List<Batch> displaced() {
        return List.copyOf(displaced);
    }
}
