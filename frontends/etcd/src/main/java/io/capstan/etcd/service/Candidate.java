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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;

/// One call that waits for a lock or for leadership. It puts the key `NAME/LEASE`, and has won when
/// no key under `NAME/` is older. etcd's client libraries follow the same rule, so they can compete
/// with it.
///
/// It wins only in a transaction that also finds its own key. So the revisions at which the winners
/// were created rise strictly, and serve as fencing tokens.
final class Candidate {
    private final Call call;
    private final Keyspace keyspace;
    private final Watchers watchers;
    private final Bytes prefix;
    private final Bytes key;
    private final long lease;
    private final ObjLongConsumer<KeyValue> won;
    private final List<Watcher> watching = new ArrayList<>();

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
    }

    static Bytes keyOf(Bytes prefix, long lease) {
        return prefix.concat(Bytes.utf8(Long.toString(lease, 16)));
    }

    /// A key that exists keeps its place in the queue.
    void enter(Bytes value) {
        Kv.PutRequest put = Kv.PutRequest.of(key, value, lease);
        RequestChecks.put(put);
        Compare isSame =
                new Compare(
                        Kv.CompareResult.EQUAL,
                        Kv.CompareTarget.VALUE,
                        key,
                        0,
                        0,
                        0,
                        value,
                        0,
                        Bytes.EMPTY);
        List<RequestOp> proclaim = List.of(RequestOp.of(put));
        TxnRequest request =
                new TxnRequest(
                        List.of(),
                        List.of(
                                RequestOp.of(new TxnRequest(List.of(isSame), List.of(), proclaim)),
                                RequestOp.of(RangeRequest.of(Keys.only(key), 0, 0)),
                                RequestOp.of(
                                        RangeRequest.byCreation(
                                                Keys.withPrefix(prefix), Kv.SortOrder.ASCEND, 0))),
                        List.of());
        keyspace.run(
                call,
                Step.TXN,
                request,
                answer -> {
                    if (answer.isDone()) entered(answer.as(TxnResponse.class), answer.revision());
                    else
                        call.close(
                                answer.status().is(EtcdError.LEASE_NOT_FOUND)
                                        ? new Status(Status.UNKNOWN, answer.status().message())
                                        : answer.status());
                });
    }

    private void entered(TxnResponse response, long revision) {
        KeyValue own = found(response, 1).getFirst();
        boolean wasPut =
                !Objects.requireNonNull(response.responses().getFirst().responseTxn()).succeeded();
        if (wasPut && own.version() == 1) call.onClose(() -> leaveIfAbandoned(own));
        if (found(response, 2).getFirst().key().equals(key)) won.accept(own, revision);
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
        keyspace.run(
                call,
                Step.READING_TXN,
                request,
                answer -> {
                    if (answer.isDone())
                        call.attempt(
                                () -> looked(own, answer.as(TxnResponse.class), answer.revision()));
                    else keyspace.node().loop().schedule(Duration.ofMillis(100), () -> look(own));
                });
    }

    private void looked(KeyValue own, TxnResponse response, long revision) {
        if (!response.succeeded()) throw EtcdError.SESSION_EXPIRED.exception();
        List<KeyValue> ahead = found(response, 0);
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

    private void leaveIfAbandoned(KeyValue own) {
        if (call.wasAbandoned()) leave(Protobuf.encode(removal(key, own.createRevision())));
    }

    private void leave(Bytes removal) {
        keyspace.run(
                keyspace.node().cluster(),
                Step.TXN,
                removal,
                answer -> {
                    if (answer.kind() == Answer.Kind.BUSY) leave(removal);
                });
    }

    static TxnRequest removal(Bytes key, long createRevision) {
        return new TxnRequest(
                List.of(Compare.createdAt(key, createRevision)),
                List.of(RequestOp.of(Kv.DeleteRangeRequest.of(Keys.only(key)))),
                List.of());
    }
}
