package io.capstan.gatewaysim.etcd;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.gatewaysim.etcd.EtcdClients.Reply;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Writes, reads and compacts a few keys. Each answer must be what the [ObservedHistory] has at its
/// revision.
final class KeyClients {
    static final Keys KEYS = Keys.withPrefix(Bytes.utf8("k"));

    private static final int COUNT = 6;

    private final EtcdClients clients;
    private final ObservedHistory history;
    private long values;
    private long compacted;

    KeyClients(EtcdClients clients, ObservedHistory history) {
        this.clients = clients;
        this.history = history;
    }

    /// The highest revision that a client has asked to compact.
    long compacted() {
        return compacted;
    }

    static Bytes key(int number) {
        return Bytes.utf8("k" + number % COUNT);
    }

    private Bytes value() {
        return Bytes.utf8("v" + ++values + (clients.random.chance(0.05) ? ".".repeat(2_500) : ""));
    }

    /// If one key is as this client last saw it, puts it and a second one; else deletes a third.
    void write(Consumer<Reply<?>> then) {
        int first = clients.random.below(COUNT);
        long seen = modRevision(key(first), history.last());
        var compare =
                new Kv.Compare(
                        Kv.CompareResult.EQUAL,
                        Kv.CompareTarget.MOD,
                        key(first),
                        0,
                        0,
                        seen,
                        Bytes.EMPTY,
                        0,
                        Bytes.EMPTY);
        List<Kv.PutRequest> puts =
                List.of(
                        Kv.PutRequest.of(key(first), value(), 0),
                        Kv.PutRequest.of(key(first + 1), value(), 0));
        var request =
                new Kv.TxnRequest(
                        List.of(compare),
                        puts.stream().map(Kv.RequestOp::of).toList(),
                        List.of(
                                Kv.RequestOp.of(
                                        Kv.DeleteRangeRequest.of(Keys.only(key(first + 2))))));
        clients.call(
                "/etcdserverpb.KV/Txn",
                request,
                Kv.TxnResponse.class,
                reply -> {
                    Kv.TxnResponse answer = reply.answer();
                    if (answer != null)
                        history.whenReached(
                                reply.revision(), () -> check(request, answer, reply.revision()));
                    if (answer == null
                            ? reply.result() == ClientOperation.Result.REFUSED
                            : !answer.succeeded()) puts.forEach(put -> history.forbid(put.value()));
                    then.accept(reply);
                });
    }

    private void check(Kv.TxnRequest request, Kv.TxnResponse answer, long revision) {
        Kv.Compare compare = request.compare().getFirst();
        boolean hasWritten =
                answer.succeeded()
                        || Objects.requireNonNull(
                                                answer.responses().getFirst().responseDeleteRange())
                                        .deleted()
                                > 0;
        boolean held =
                modRevision(compare.key(), hasWritten ? revision - 1 : revision)
                        == compare.modRevision();
        List<Bytes> due =
                answer.succeeded()
                        ? request.success().stream()
                                .map(op -> Objects.requireNonNull(op.requestPut()).value())
                                .toList()
                        : List.of(Bytes.EMPTY);
        List<KeyValue> changes = history.changes(Keys.ALL, revision, revision);
        clients.check(
                held == answer.succeeded()
                        && (!hasWritten
                                || changes.stream().map(KeyValue::value).toList().equals(due)),
                ViolationCollector.LINEARIZABILITY,
                "%s got %s, but that revision is %s",
                request,
                answer,
                changes);
    }

    private long modRevision(Bytes key, long revision) {
        return history.keys(Keys.only(key), revision).stream()
                .mapToLong(KeyValue::modRevision)
                .sum();
    }

    void read(Consumer<Reply<?>> then) {
        read(
                clients.random.nextBoolean() ? 0 : clients.random.between(1, history.last()),
                then::accept);
    }

    void read(long revision, Consumer<Reply<Kv.RangeResponse>> then) {
        clients.call(
                "/etcdserverpb.KV/Range",
                Kv.RangeRequest.of(Keys.ALL, 0, revision),
                Kv.RangeResponse.class,
                reply -> {
                    Kv.RangeResponse answer = reply.answer();
                    long at = revision > 0 ? revision : reply.revision();
                    if (answer != null)
                        history.whenReached(
                                at,
                                () ->
                                        clients.check(
                                                answer.kvs().equals(history.keys(Keys.ALL, at)),
                                                ViolationCollector.LINEARIZABILITY,
                                                "a range at revision %s got %s instead of %s",
                                                at,
                                                answer.kvs(),
                                                history.keys(Keys.ALL, at)));
                    clients.check(
                            !reply.status().is(EtcdError.COMPACTED)
                                    || (revision > 0 && revision < compacted),
                            ViolationCollector.LINEARIZABILITY,
                            "revision %s is said to be compacted",
                            revision);
                    then.accept(reply);
                });
    }

    /// Never beyond the observer, which must miss nothing.
    void compact(Consumer<Reply<?>> then) {
        long revision = Math.max(1, history.last() - clients.random.below(10));
        compacted = Math.max(compacted, revision);
        clients.call(
                "/etcdserverpb.KV/Compact",
                new Kv.CompactionRequest(revision, false),
                Header.Only.class,
                then::accept);
    }
}
