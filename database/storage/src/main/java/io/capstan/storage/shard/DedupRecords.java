package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// Makes retries safe: a command that appears twice in the log takes effect once and gets the same
/// answer both times.
///
/// Everything here depends only on the log, never on how it was split into batches. So all replicas
/// remember and forget the same records at the same index.
final class DedupRecords {
    /// The most clients that a shard remembers. Commands of further clients are refused until an
    /// old record expires. A merge may exceed it, since it must not forget anyone.
    static final int MAX_CLIENTS = 65_536;

    /// The most expired records that one command removes.
    private static final int SWEEP = 4;

    private record RecordExpiry(HybridTime until, ClientId client)
            implements Comparable<RecordExpiry> {
        @Override
        public int compareTo(RecordExpiry other) {
            int byTime = until.compareTo(other.until);
            return byTime != 0 ? byTime : client.compareTo(other.client);
        }
    }

    private final TreeMap<ClientId, ClientRecord> clients = new TreeMap<>();
    private final TreeSet<RecordExpiry> expiring = new TreeSet<>();
    private final TreeSet<ClientId> changed = new TreeSet<>();

    void load(ClientId client, Bytes stored) {
        ClientRecord record = ClientRecord.decode(stored);
        clients.put(client, record);
        expiring.add(new RecordExpiry(record.until(), client));
    }

    boolean isRepeated(RequestId id) {
        ClientRecord record = clients.get(id.client());
        return record != null
                && (id.number() < record.lowest() || record.outcomeOf(id.number()).isPresent());
    }

    /// The answer if the command must not be applied; empty if it must be.
    Optional<NodeOutcome> answerWithoutApplying(RequestTag tag, HybridTime stamp) {
        removeExpired(stamp);
        if (stamp.isAfter(tag.expiry())) return Optional.of(expired(tag, stamp));
        ClientRecord record = clients.get(tag.id().client());
        if (record == null)
            return clients.size() < MAX_CLIENTS ? Optional.empty() : tooManyClients(tag);
        long number = tag.id().number();
        if (number < record.lowest()) return Optional.of(forgotten(tag, record.lowest()));
        return record.outcomeOf(number);
    }

    /// Remembers how a command was answered. Of a condition that failed, without the row that it
    /// found: that may be a mebibyte, and the record may live for a day.
    void record(RequestTag tag, NodeOutcome outcome) {
        forgetAbandoned(tag).record(tag.id().number(), withoutRow(outcome));
    }

    /// From now on refuses the commands of this client whose answers it no longer awaits.
    ClientRecord forgetAbandoned(RequestTag tag) {
        ClientId client = tag.id().client();
        ClientRecord record = clients.computeIfAbsent(client, _ -> new ClientRecord());
        if (tag.expiry().isAfter(record.until())) {
            expiring.remove(new RecordExpiry(record.until(), client));
            record.extendUntil(tag.expiry());
            expiring.add(new RecordExpiry(record.until(), client));
        }
        record.forgetBelow(Math.min(tag.lowestAwaited(), tag.id().number()));
        changed.add(client);
        return record;
    }

    private static NodeOutcome withoutRow(NodeOutcome outcome) {
        return outcome instanceof Outcome.Done done
                        && done.result() instanceof Result.ConditionFailed failed
                ? new Outcome.Done(
                        new Result.ConditionFailed(failed.key(), List.of()),
                        done.shard(),
                        done.position(),
                        done.stamp())
                : outcome;
    }

    private void removeExpired(HybridTime stamp) {
        for (int swept = 0; swept < SWEEP && !expiring.isEmpty(); swept++) {
            if (!stamp.isAfter(expiring.first().until())) return;
            ClientId client = expiring.first().client();
            expiring.remove(expiring.first());
            clients.remove(client);
            changed.add(client);
        }
    }

    /// Passes the records changed since the last call to `rows`: a client and its record, empty if
    /// it was removed.
    void drainChanges(BiConsumer<ClientId, Optional<Bytes>> rows) {
        for (ClientId client : changed)
            rows.accept(client, Optional.ofNullable(clients.get(client)).map(ClientRecord::encode));
        changed.clear();
    }

    /// Passes every client and its record to `rows`.
    void forEach(BiConsumer<ClientId, Bytes> rows) {
        clients.forEach((client, record) -> rows.accept(client, record.encode()));
    }

    /// Adds a client's record from a shard that is merged into this one.
    void unite(ClientId client, Bytes stored) {
        ClientRecord record = clients.computeIfAbsent(client, _ -> new ClientRecord());
        expiring.remove(new RecordExpiry(record.until(), client));
        record.addAll(ClientRecord.decode(Bytes.wrap(stored.toArray())));
        expiring.add(new RecordExpiry(record.until(), client));
        changed.add(client);
    }

    void addTo(RunningDigest digest) {
        for (Map.Entry<ClientId, ClientRecord> each : clients.entrySet())
            digest.add(each.getKey().value()).add(each.getValue().encode());
    }

    static NodeOutcome expired(RequestTag tag, HybridTime stamp) {
        return new Refusal(
                ErrorCode.EXPIRED,
                tag.id()
                        + " reached the log at "
                        + stamp
                        + ", after its expiry "
                        + tag.expiry()
                        + "; it had no effect, send a new request");
    }

    private static NodeOutcome forgotten(RequestTag tag, long lowest) {
        return new Refusal(
                ErrorCode.FORGOTTEN,
                tag.id()
                        + " is below "
                        + lowest
                        + ", the lowest number whose result is kept; read the data to find out its"
                        + " effect");
    }

    private static Optional<NodeOutcome> tooManyClients(RequestTag tag) {
        return Optional.of(
                new Refusal(
                        ErrorCode.OVERLOADED,
                        "the shard already remembers "
                                + MAX_CLIENTS
                                + " clients and cannot add "
                                + tag.id().client()
                                + "; retry once older ones have expired"));
    }
}
