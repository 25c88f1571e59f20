package io.capstan.etcd.service;

import io.capstan.core.Bytes;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Kv.Compare;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RequestOp;
import io.capstan.etcd.message.Kv.TxnRequest;
import io.capstan.etcd.message.Kv.TxnResponse;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.watch.EncodedEvent;
import io.capstan.etcd.watch.Watcher;
import io.capstan.etcd.watch.Watchers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// One call that waits for a lock or for leadership. It puts the key `NAME/LEASE`, and has won when
/// no key under `NAME/` is older. etcd's client libraries follow the same rule, so they can compete
/// with it.
///
/// It wins only in a transaction that also finds its own key. So the revisions at which the winners
/// were created rise strictly, and serve as fencing tokens.
///
/// A call that ends without winning removes its key, or everybody would wait behind it. Each call
/// writes the key anew, and a removal compares that revision. So a late removal cannot take the
/// lock from a client that has called again with the same lease.
final class Candidate {
    private final Call call;
    private final Keyspace keyspace;
    private final Watchers watchers;
    private final Bytes prefix;
    private final Bytes key;
    private final long lease;
    private final ObjLongConsumer<KeyValue> won;
    private final List<Watcher> watching = new ArrayList<>();

    /// The key as this call has written it, unless it may hold the lock.
    private @Nullable KeyValue queued;

    private boolean mayHaveEntered;

    /// @param won gets the key and the current revision
    Candidate(
            Call call,
            Keyspace keyspace,
            Watchers watchers,
            Bytes prefix,
            long lease,
            ObjLongConsumer<KeyValue> won) {
        this.call = call;
        this.keyspace = keyspace;
        this.watchers = watchers;
        this.prefix = prefix;
        this.lease = lease;
        this.won = won;
        key = keyOf(prefix, lease);
        call.onClose(this::stopWatching);
        call.onClose(this::leave);
    }

    static Bytes keyOf(Bytes prefix, long lease) {
        return prefix.concat(Bytes.utf8(Long.toString(lease, 16)));
    }

    /// A key that exists keeps its place in the queue.
    void enter(Bytes value) {
        Kv.PutRequest put = Kv.PutRequest.of(key, value, lease);
        RequestChecks.put(put);
        // A query looks at the queue, because that may have more deleted keys than an entry can
        // read.
        TxnRequest request =
                new TxnRequest(
                        List.of(),
                        List.of(
                                RequestOp.of(put),
                                RequestOp.of(RangeRequest.of(Keys.only(key), 0, 0))),
                        List.of());
        keyspace.run(call, Step.TXN, request)
                .whenDone(answer -> {
                    if (answer.isDone()) entered(found(answer.as(TxnResponse.class), 1).getFirst());
                    else failedToEnter(value, answer.status());
                });
    }

    private void failedToEnter(Bytes value, Status status) {
        mayHaveEntered |= status.is(EtcdError.TIMEOUT);
        if (status.is(EtcdError.LEASE_NOT_FOUND))
            call.close(new Status(Status.UNKNOWN, status.message()));
        else if (!mayHaveEntered) call.close(status);
        else if (isPassing(status)) keyspace.retryLater(() -> call.attempt(() -> enter(value)));
        else call.close(EtcdError.TIMEOUT.status());
    }

    private static boolean isPassing(Status status) {
        return status.code() == Status.UNAVAILABLE || status.isOverload();
    }

    private void entered(KeyValue own) {
        if (own.version() == 1) queued = own;
        if (call.isClosed()) leave();
        else look(own);
    }

    private static List<KeyValue> found(TxnResponse response, int index) {
        return Objects.requireNonNull(response.responses().get(index).responseRange()).kvs();
    }

    private void look(KeyValue own) {
        if (call.isClosed()) return;
        RangeRequest ahead =
                RangeRequest.byCreation(
                        Keys.withPrefix(prefix), Kv.SortOrder.DESCEND, own.createRevision() - 1);
        TxnRequest request =
                new TxnRequest(
                        List.of(Compare.createdAt(key, own.createRevision())),
                        List.of(RequestOp.of(ahead)),
                        List.of());
        keyspace.run(call, Step.READING_TXN, request)
                .whenDone(answer -> {
                    if (answer.isDone())
                        call.attempt(
                                () -> looked(own, answer.as(TxnResponse.class), answer.revision()));
                    else if (answer.status().is(EtcdError.TRANSACTION_TOO_LARGE))
                        call.close(answer.status());
                    else keyspace.retryLater(() -> look(own));
                });
    }

    private void looked(KeyValue own, TxnResponse response, long revision) {
        if (!response.succeeded()) throw EtcdError.SESSION_EXPIRED.exception();
        List<KeyValue> ahead = found(response, 0);
        queued = ahead.isEmpty() ? null : own;
        if (ahead.isEmpty()) {
            won.accept(own, revision);
            return;
        }
        for (Bytes each : List.of(ahead.getFirst().key(), key))
            watching.add(untilDeleted(each, revision + 1, own));
        watching.forEach(watchers::add);
    }

    private Watcher untilDeleted(Bytes watched, long firstRevision, KeyValue own) {
        return new Watcher(Keys.only(watched), firstRevision) {
            @Override
            protected void changed(List<EncodedEvent> events, long revision) {
                if (events.stream().anyMatch(event -> !event.kv().exists())) lookAgain(own);
            }

            @Override
            protected void compacted(long revision) {
                lookAgain(own);
            }
        };
    }

    /// Not at once, because the watcher may be running inside [Watchers#add].
    private void lookAgain(KeyValue own) {
        keyspace.node()
                .loop()
                .execute(() -> {
                    if (watching.isEmpty()) return;
                    stopWatching();
                    look(own);
                });
    }

    private void stopWatching() {
        watching.forEach(watchers::remove);
        watching.clear();
    }

    /// Tries until the keyspace has answered, or is gone.
    private void leave() {
        if (queued == null || !keyspace.exists()) return;
        Compare isUnchanged =
                new Compare(
                        Kv.CompareResult.EQUAL,
                        Kv.CompareTarget.MOD,
                        key,
                        0,
                        0,
                        queued.modRevision(),
                        Bytes.EMPTY,
                        0,
                        Bytes.EMPTY);
        keyspace.run(keyspace.node().cluster(), Step.TXN, Protobuf.encode(removal(isUnchanged)))
                .whenDone(answer -> {
                    if (answer.kind() == Answer.Kind.BUSY || isPassing(answer.status()))
                        keyspace.retryLater(this::leave);
                });
    }

    static TxnRequest removal(Compare condition) {
        return new TxnRequest(
                List.of(condition),
                List.of(RequestOp.of(Kv.DeleteRangeRequest.of(condition.keys()))),
                List.of());
    }
}
