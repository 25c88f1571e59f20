package io.capstan.kafka.transaction;

import io.capstan.core.Bytes;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The state of one transactional id, during a step. Its row has the key `t` and the id. While a
/// transaction is unfinished, a row `u` says when somebody must look after it.
///
/// ```
/// IDLE, COMMITTED, ABORTED ──enlist──▶ OPEN ──end──▶ COMMITTING or ABORTING ──all markers──▶ COMMITTED or ABORTED
/// ```
///
/// Invariants
/// 1. The outcome is stored before the first marker is written, and never changes.
/// 2. The next transaction begins only after all markers are written.
final class Coordinator {
    /// A marker may have one more.
    private static final int MAX_EPOCH = Short.MAX_VALUE - 1;

    /// The participants are part of one row.
    private static final int MAX_ROW_BYTES = 512 << 10;

    /// The node that has stored an outcome has so long to write the markers alone.
    private static final long HEAD_START_MILLIS = 2_000;

    enum Phase {
        IDLE,
        OPEN,
        COMMITTING,
        ABORTING,
        COMMITTED,
        ABORTED
    }

    /// The row.
    ///
    /// @param former the same client before its last new epoch, who may ask for that again
    /// @param marker of the latest transaction; while that is open, only its number counts
    record Stored(
            Producer producer,
            Optional<Producer> former,
            int timeoutMillis,
            Phase phase,
            Marker marker,
            List<Participant> participants) {}

    record Due(long millis) {}

    record Counter(long last) {}

    private final Slot slot;
    private final Bytes id;
    private final Set<Participant> participants;
    private Producer producer;
    private Optional<Producer> former;
    private int timeoutMillis;
    private Phase phase;
    private Marker marker;

    private Coordinator(Slot slot, String id, Stored stored) {
        this.slot = slot;
        this.id = Bytes.utf8(id);
        producer = stored.producer;
        former = stored.former;
        timeoutMillis = stored.timeoutMillis;
        phase = stored.phase;
        marker = stored.marker;
        participants = new LinkedHashSet<>(stored.participants);
    }

    static Optional<Coordinator> find(Slot slot, String id) {
        slot.requireOpen();
        return slot.get(slot.key('t', Bytes.utf8(id)), Stored.class)
                .map(stored -> new Coordinator(slot, id, stored));
    }

    static Coordinator of(Slot slot, String id) {
        return find(slot, id).orElseThrow(Code.INVALID_PRODUCER_ID_MAPPING::rejection);
    }

    /// Ids follow the clock, so none is repeated after a restore.
    static Producer newProducer(Slot slot) {
        slot.requireOpen();
        Bytes key = slot.key('n', Bytes.EMPTY);
        long next =
                Math.max(
                        Math.max(slot.nowMillis(), slot.epoch().millis()),
                        slot.get(key, Counter.class).map(Counter::last).orElse(0L) + 1);
        slot.put(key, new Counter(next));
        return new Producer(next * Slot.COORDINATORS + slot.number(), 0);
    }

    static Producer create(Slot slot, String id, int timeoutMillis) {
        Producer first = newProducer(slot);
        new Coordinator(
                        slot,
                        id,
                        new Stored(
                                first,
                                Optional.empty(),
                                timeoutMillis,
                                Phase.IDLE,
                                new Marker(first, 0, false),
                                List.of()))
                .save();
        return first;
    }

    /// Fences all earlier producers. Empty until the last transaction has its markers.
    Optional<Producer> initialize(int newTimeoutMillis, Optional<Producer> asker) {
        boolean isRetry = asker.isPresent() && asker.equals(former);
        Code.PRODUCER_FENCED.unless(asker.isEmpty() || isRetry || asker.get().equals(producer));
        if (isEnding()) return Optional.empty();
        if (isRetry && phase != Phase.ABORTED) return Optional.of(producer);
        if (phase == Phase.OPEN) {
            decide(false, true, asker);
            return Optional.empty();
        }
        if (!isRetry) raiseEpoch(asker);
        timeoutMillis = newTimeoutMillis;
        phase = Phase.IDLE;
        save();
        return Optional.of(producer);
    }

    /// After a restore, a client may have had the next epochs already.
    private void raiseEpoch(Optional<Producer> asker) {
        former = asker;
        producer =
                producer.epoch() >= MAX_EPOCH || producer.createdMillis() < slot.epoch().millis()
                        ? newProducer(slot)
                        : new Producer(producer.id(), producer.epoch() + 1);
    }

    /// The transaction that a restore has brought back is not the one that its client has meanwhile
    /// begun.
    private void requireSameHistory(Producer asker) {
        Code.PRODUCER_FENCED.unless(asker.createdMillis() >= slot.epoch().millis());
    }

    private void requireCurrent(Producer asker) {
        requireSameHistory(asker);
        Code.INVALID_PRODUCER_ID_MAPPING.unless(
                asker.id() == producer.id() || former.equals(Optional.of(asker)));
        Code.PRODUCER_FENCED.unless(asker.equals(producer));
        Code.CONCURRENT_TRANSACTIONS.unless(!isEnding());
    }

    private boolean isEnding() {
        return phase == Phase.COMMITTING || phase == Phase.ABORTING;
    }

    /// Gives the transaction's number.
    long enlist(Producer asker, List<Participant> more) {
        requireCurrent(asker);
        if (!participants.addAll(more) && phase == Phase.OPEN) return marker.transaction();
        Code.INVALID_REQUEST.unless(Slot.encode(stored()).length() <= MAX_ROW_BYTES);
        if (phase != Phase.OPEN) {
            phase = Phase.OPEN;
            marker =
                    new Marker(
                            producer,
                            Math.max(slot.rows().time().value(), marker.transaction() + 1),
                            false);
            slot.put(slot.key('u', id), new Due(slot.nowMillis() + timeoutMillis));
        }
        save();
        return marker.transaction();
    }

    /// For each of them the number of the open transaction, or 0 if it is no participant.
    List<Long> verify(Producer asker, List<Participant> wanted) {
        requireCurrent(asker);
        return wanted.stream()
                .map(each -> participants.contains(each) ? marker.transaction() : 0)
                .toList();
    }

    /// With `raisesEpoch`, the next transaction has a new epoch, so that no late request can reach
    /// it.
    Producer end(Producer asker, boolean commits, boolean raisesEpoch) {
        requireSameHistory(asker);
        boolean isRetry = raisesEpoch ? former.equals(Optional.of(asker)) : asker.equals(producer);
        if (isRetry && phase != Phase.OPEN && phase != Phase.IDLE) {
            Code.INVALID_TXN_STATE.unless(marker.commits() == commits);
            return producer;
        }
        requireCurrent(asker);
        if (phase != Phase.OPEN) {
            // A client cannot know whether a request of its transaction has arrived.
            Code.INVALID_TXN_STATE.unless(raisesEpoch && !commits);
        }
        decide(commits, raisesEpoch, Optional.of(asker));
        return producer;
    }

    private void decide(boolean commits, boolean raisesEpoch, Optional<Producer> asker) {
        marker =
                new Marker(
                        new Producer(producer.id(), producer.epoch() + (raisesEpoch ? 1 : 0)),
                        marker.transaction(),
                        commits);
        if (raisesEpoch) raiseEpoch(asker);
        phase = commits ? Phase.COMMITTING : Phase.ABORTING;
        slot.put(slot.key('u', id), new Due(slot.nowMillis() + HEAD_START_MILLIS));
        save();
    }

    void abortIfOverdue() {
        if (phase == Phase.OPEN
                && slot.get(slot.key('u', id), Due.class)
                        .filter(due -> due.millis > slot.nowMillis())
                        .isEmpty()) decide(false, true, Optional.of(producer));
    }

    Marker marker() {
        return marker;
    }

    Optional<TransactionSteps.Ending> ending() {
        return isEnding()
                ? Optional.of(new TransactionSteps.Ending(marker, List.copyOf(participants)))
                : Optional.empty();
    }

    void complete(Marker written) {
        if (!isEnding() || !written.equals(marker)) return;
        phase = marker.commits() ? Phase.COMMITTED : Phase.ABORTED;
        participants.clear();
        slot.rows().delete(slot.key('u', id));
        save();
    }

    private Stored stored() {
        return new Stored(
                producer, former, timeoutMillis, phase, marker, List.copyOf(participants));
    }

    private void save() {
        if (phase == Phase.OPEN || isEnding()) slot.put(slot.key('t', id), stored());
        else slot.put(slot.key('t', id), stored(), Producer.MEMORY);
    }
}
