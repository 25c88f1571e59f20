package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Event;
import io.capstan.gatewaysim.kafka.wire.Fetched;
import io.capstan.gatewaysim.kafka.wire.Partition;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// What the clients know about one partition. No two of its records are equal.
///
/// Laws
/// 1. A record has one offset, and an offset one record (`sequence`).
/// 2. A fetch skips a record only if a later one with its key lets compaction take it, or if its
///    [Transaction] has aborted. The log's start passes a record only after DeleteRecords or its
///    retention (`lost-write`).
/// 3. Once compaction has taken a tombstone, its key is gone (`lost-write`).
/// 4. Unless the table is `eventual`, a fetch knows of every offset that a client has seen before
///    (`linearizability`).
final class PartitionLog {
    static final long FOREVER = Long.MAX_VALUE / 2;

    private static final long UNKNOWN = -1;

    private static final class Sent {
        final Event event;
        final Optional<Transaction> transaction;
        final long millis;
        long offset = UNKNOWN;

        Sent(Event event, Optional<Transaction> transaction, long millis) {
            this.event = event;
            this.transaction = transaction;
            this.millis = millis;
        }
    }

    final Partition partition;
    private final KafkaClients clients;
    private final Topic topic;
    private final Map<String, Sent> byText = new TreeMap<>();
    private final NavigableMap<Long, Sent> byOffset = new TreeMap<>();

    /// When a reader first missed the key's tombstone. Nobody writes a key after that record.
    private final Map<String, Long> goneMillisByKey = new TreeMap<>();

    private long deletableBefore;

    PartitionLog(KafkaClients clients, Topic topic, int index) {
        this.clients = clients;
        this.topic = topic;
        partition = new Partition(topic.name(), index);
    }

    /// The offset after the last known record.
    long end() {
        return byOffset.isEmpty() ? 0 : byOffset.lastKey() + 1;
    }

    void sent(List<Event> events, Optional<Transaction> transaction) {
        for (Event event : events)
            byText.put(event.toString(), new Sent(event, transaction, clients.nowMillis()));
    }

    void acknowledged(List<Event> events, long firstOffset) {
        for (int i = 0; i < events.size(); i++) found(events.get(i), firstOffset + i);
    }

    private void found(Event event, long offset) {
        Sent sent = byText.get(event.toString());
        clients.check(
                sent != null,
                ViolationCollector.SEQUENCE,
                "%s has %s, which nobody has sent",
                partition,
                event);
        if (sent == null) return;
        clients.check(
                sent.offset == UNKNOWN || sent.offset == offset,
                ViolationCollector.SEQUENCE,
                "%s has %s at the offsets %s and %s",
                partition,
                event,
                sent.offset,
                offset);
        sent.offset = offset;
        Event first = byOffset.computeIfAbsent(offset, _ -> sent).event;
        clients.check(
                first.equals(event),
                ViolationCollector.SEQUENCE,
                "offset %s of %s has %s and %s",
                offset,
                partition,
                first,
                event);
    }

    /// Call it before a fetch, and give the result the answer.
    Consumer<Fetched> beginFetch(long from, boolean readsCommitted) {
        long leastEnd = topic.isEventual() ? 0 : end();
        long begunMillis = clients.nowMillis();
        return fetched -> {
            clients.check(
                    fetched.highWatermark() >= leastEnd,
                    ViolationCollector.LINEARIZABILITY,
                    "%s ends at %s after it has reached %s",
                    partition,
                    fetched.highWatermark(),
                    leastEnd);
            startsAt(fetched.logStart());
            fetched.events()
                    .forEach((offset, event) -> shown(event, offset, readsCommitted, begunMillis));
            for (Sent sent : byOffset.subMap(from, fetched.next()).values())
                if (!fetched.events().containsKey(sent.offset)) skipped(sent, readsCommitted);
        };
    }

    private void shown(Event event, long offset, boolean readsCommitted, long begunMillis) {
        found(event, offset);
        if (readsCommitted)
            Optional.ofNullable(byOffset.get(offset))
                    .flatMap(sent -> sent.transaction)
                    .ifPresent(its ->
                            its.found(true, "read_committed shows " + event + " in " + partition));
        clients.check(
                goneMillisByKey.getOrDefault(event.key(), FOREVER) >= begunMillis,
                ViolationCollector.LOST_WRITE,
                "%s has %s after the key's tombstone has gone",
                partition,
                event);
    }

    private void skipped(Sent sent, boolean readsCommitted) {
        if (topic.isCompacted() && sent.event.value().isEmpty()) {
            goneMillisByKey.putIfAbsent(sent.event.key(), clients.nowMillis());
            clients.mark(KafkaPlan.Mark.TOMBSTONE_REMOVED);
        } else if (topic.isCompacted() && isReplaced(sent)) {
            if (!readsCommitted) clients.mark(KafkaPlan.Mark.RECORD_COMPACTED);
        } else if (sent.transaction.isPresent() && (readsCommitted || topic.isCompacted())) {
            sent.transaction.get().found(false, "a fetch skips " + sent.event + " in " + partition);
            clients.mark(KafkaPlan.Mark.ABORTED_RECORD_SKIPPED);
        } else
            clients.check(
                    false,
                    ViolationCollector.LOST_WRITE,
                    "a fetch skips %s at offset %s of %s",
                    sent.event,
                    sent.offset,
                    partition);
    }

    private boolean isReplaced(Sent old) {
        return byText.values().stream()
                .filter(other ->
                        other.event.key().equals(old.event.key())
                                && (other.offset == UNKNOWN || other.offset > old.offset))
                .anyMatch(
                        other -> other.transaction.map(Transaction::mayHaveCommitted).orElse(true));
    }

    void allowDeletion(long before) {
        deletableBefore = Math.max(deletableBefore, before);
    }

    void startsAt(long offset) {
        if (offset <= deletableBefore) return;
        long latestMillis =
                clients.nowMillis()
                        + 2L * clients.run.config().clockErrorMillis()
                        - topic.retentionMillis();
        for (Sent sent : byOffset.subMap(deletableBefore, offset).values()) {
            // A compacted log may begin at its first remaining record.
            if (topic.isCompacted()) skipped(sent, false);
            else {
                clients.check(
                        sent.millis <= latestMillis,
                        ViolationCollector.LOST_WRITE,
                        "%s starts at %s, after %s, which is %s ms old",
                        partition,
                        offset,
                        sent.event,
                        clients.nowMillis() - sent.millis);
                clients.mark(KafkaPlan.Mark.RECORD_EXPIRED);
            }
        }
    }

    /// The known records, without those of transactions that nobody has seen committed.
    SortedMap<Long, Event> committed() {
        SortedMap<Long, Event> events = new TreeMap<>();
        byOffset.forEach((offset, sent) -> {
            if (sent.transaction.map(Transaction::hasCommitted).orElse(true))
                events.put(offset, sent.event);
        });
        return events;
    }
}
