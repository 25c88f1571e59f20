package io.capstan.kafka.log;

import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a partition remembers of idempotent and transactional producers.
///
/// Invariants
/// 1. A producer's batches are stored in the order of their sequence numbers, each once. Only a
///    restore or recovery leaves a gap.
/// 2. A transaction that has its marker here takes no further batch and no second marker. So a late
///    request neither opens a transaction that nobody will end, nor ends the next one.
record Producers(Log log) {
    /// A producer has at most so many batches in flight.
    private static final int REMEMBERED_BATCHES = 5;

    /// They are part of the partition's state, which every append writes.
    private static final int MAX_OPEN_TRANSACTIONS = 4_096;

    record Sent(int sequence, int nextSequence, long offset, long maxTimestamp) {}

    /// `sent` has the last batches of this epoch.
    record Known(int epoch, long endedTransaction, List<Sent> sent) {}

    /// Gives the batch's place, which is the former one if the batch is repeated.
    Sent append(Batch batch, long transaction) {
        Producer producer = batch.producer();
        if (producer.id() < 0) return store(batch);
        Optional<Known> found = find(producer);
        Known known = found.orElse(new Known(producer.epoch(), 0, List.of()));
        Code.INVALID_PRODUCER_EPOCH.unless(producer.epoch() >= known.epoch);
        List<Sent> sent = new ArrayList<>(producer.epoch() == known.epoch ? known.sent : List.of());
        for (Sent each : sent)
            if (each.sequence == batch.baseSequence() && each.nextSequence == batch.nextSequence())
                return each;
        Code.OUT_OF_ORDER_SEQUENCE_NUMBER.unless(
                batch.baseSequence() == (sent.isEmpty() ? 0 : sent.getLast().nextSequence)
                        || (mayBeForgotten(producer)
                                && (found.isEmpty() || followsLostBatches(batch, known))));
        join(batch, transaction, known);
        if (sent.size() == REMEMBERED_BATCHES) sent.removeFirst();
        sent.add(store(batch));
        save(producer, known.endedTransaction, sent);
        return sent.getLast();
    }

    /// Otherwise a later batch of a new producer has overtaken its first one.
    private boolean mayBeForgotten(Producer producer) {
        return producer.createdMillis()
                < Math.max(
                        Math.max(log.slot.epoch().millis(), log.rules.replacedMillis()),
                        log.slot.nowMillis() - Producer.MEMORY.toMillis());
    }

    /// Whether a restore or recovery may have removed the batches between the known ones and this.
    /// That holds only until the producer's next batch is stored.
    private boolean followsLostBatches(Batch batch, Known known) {
        if (known.sent.isEmpty()) return false;
        Sent last = known.sent.getLast();
        int skipped = (batch.baseSequence() - last.nextSequence) & Integer.MAX_VALUE;
        // A greater distance is that of an old batch, which has come again.
        return last.offset < log.firstOffsetOfEpoch
                && (batch.producer().epoch() > known.epoch || skipped < Integer.MAX_VALUE / 2);
    }

    private void join(Batch batch, long transaction, Known known) {
        Optional<Log.Open> open = log.openOf(batch.producer().id());
        if (!batch.isTransactional()) {
            Code.INVALID_TXN_STATE.unless(open.isEmpty());
            return;
        }
        Code.INVALID_TXN_STATE.unless(transaction > known.endedTransaction);
        if (open.isPresent())
            Code.INVALID_TXN_STATE.unless(open.get().transaction() == transaction);
        else {
            Code.NOT_ENOUGH_REPLICAS.unless(log.open.size() < MAX_OPEN_TRANSACTIONS);
            log.begin(batch.producer(), transaction);
        }
    }

    private Sent store(Batch batch) {
        return new Sent(
                batch.baseSequence(),
                batch.nextSequence(),
                log.append(batch),
                batch.maxTimestamp());
    }

    void end(Marker marker) {
        Producer producer = marker.producer();
        Known known = find(producer).orElse(new Known(producer.epoch(), 0, List.of()));
        if (marker.transaction() <= known.endedTransaction) return;
        // Only after a recovery can another transaction be open. Its own marker is lost, so this
        // one must not commit it.
        Optional<Log.Open> other =
                log.openOf(producer.id())
                        .filter(open -> open.transaction() != marker.transaction());
        if (other.isPresent() && other.get().transaction() > marker.transaction()) return;
        log.appendMarker(
                new Marker(producer, marker.transaction(), marker.commits() && other.isEmpty()));
        if (producer.epoch() > known.epoch) save(producer, marker.transaction(), List.of());
        else save(new Producer(producer.id(), known.epoch), marker.transaction(), known.sent);
    }

    private Optional<Known> find(Producer producer) {
        return log.slot.get(log.slot.key('p', producer.id()), Known.class);
    }

    private void save(Producer producer, long endedTransaction, List<Sent> sent) {
        log.slot.put(
                log.slot.key('p', producer.id()),
                new Known(producer.epoch(), endedTransaction, sent),
                Producer.MEMORY);
    }
}
