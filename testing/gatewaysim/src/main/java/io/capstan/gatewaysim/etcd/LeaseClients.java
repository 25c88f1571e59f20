package io.capstan.gatewaysim.etcd;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Concurrency;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.gatewaysim.etcd.EtcdClients.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Clients that take a lease, attach two keys, renew it for a while, and then forget it. Some wait
/// for a lock with it.
///
/// Laws
/// 1. The keys of a lease go in one revision, and not before its time to live has passed since a
///    renewal that succeeded was sent.
/// 2. A renewal succeeds exactly if its revision is before that one.
/// 3. At the revision at which a client wins the lock, its key is the oldest of the lock's.
final class LeaseClients {
    /// Leases run on the leader's wall clock, which may jump within its error bound.
    private static final long CLOCK_ERROR_MILLIS = 1_000;

    private static final Bytes LOCK = Bytes.utf8("lock");

    private final EtcdClients clients;
    private final ObservedHistory history;

    /// Until when each lease certainly lasts.
    private final Map<Long, Long> safeUntilMillis = new TreeMap<>();

    private long lastId;

    LeaseClients(EtcdClients clients, ObservedHistory history) {
        this.clients = clients;
        this.history = history;
        history.onDeletion(this::deleted);
    }

    private static Keys keysOf(long lease) {
        return Keys.withPrefix(Bytes.utf8("lease" + lease + "/"));
    }

    void begin(Consumer<Reply<?>> then) {
        long id = ++lastId;
        long sentMillis = clients.nowMillis();
        clients.call(
                "/etcdserverpb.Lease/LeaseGrant",
                new Lease.GrantRequest(clients.random.between(2, 5), id),
                Lease.Granted.class,
                reply -> {
                    if (reply.answer() != null) {
                        extend(reply.answer(), sentMillis);
                        attach(id);
                        if (clients.random.chance(0.6)) lock(id);
                    }
                    then.accept(reply);
                });
    }

    private void extend(Lease.Granted lease, long sentMillis) {
        safeUntilMillis.merge(
                lease.id(), sentMillis + lease.ttl() * 1000 - CLOCK_ERROR_MILLIS, Math::max);
    }

    private void attach(long id) {
        List<Kv.RequestOp> puts =
                Stream.of("a", "b")
                        .map(name ->
                                Kv.RequestOp.of(
                                        Kv.PutRequest.of(
                                                keysOf(id).key().concat(Bytes.utf8(name)),
                                                Bytes.EMPTY,
                                                id)))
                        .toList();
        clients.call(
                "/etcdserverpb.KV/Txn",
                new Kv.TxnRequest(List.of(), puts, List.of()),
                Kv.TxnResponse.class,
                reply -> {
                    if (reply.answer() != null) renewLater(id, clients.random.below(6));
                });
    }

    private void renewLater(long id, int times) {
        if (times > 0) clients.after(clients.random.between(300, 2_200), () -> renew(id, times));
    }

    private void renew(long id, int times) {
        long sentMillis = clients.nowMillis();
        clients.call(
                "/etcdserverpb.Lease/LeaseKeepAlive",
                new Lease.Id(id),
                Lease.Granted.class,
                reply -> {
                    Lease.Granted answer = reply.answer();
                    if (answer != null) {
                        if (answer.ttl() > 0) extend(answer, sentMillis);
                        if (answer.ttl() > 0) clients.mark(EtcdPlan.Mark.LEASE_RENEWED);
                        history.whenReached(
                                reply.revision(),
                                () -> {
                                    List<KeyValue> keys =
                                            history.keys(keysOf(id), reply.revision());
                                    clients.check(
                                            keys.isEmpty() == (answer.ttl() == 0),
                                            ViolationCollector.LEASE,
                                            "a renewal got %s while the lease had the keys %s",
                                            answer,
                                            keys);
                                });
                    }
                    renewLater(id, times - 1);
                });
    }

    private void deleted(KeyValue deletion) {
        if (!deletion.key().startsWith(Bytes.utf8("lease"))) return;
        long revision = deletion.modRevision();
        long id =
                history.keys(Keys.only(deletion.key()), revision - 1).stream()
                        .mapToLong(KeyValue::lease)
                        .sum();
        long earlyMillis = safeUntilMillis.getOrDefault(id, 0L) - clients.nowMillis();
        clients.check(
                earlyMillis <= 0,
                ViolationCollector.LEASE,
                "lease %s expired at least %s ms early, at revision %s",
                id,
                earlyMillis,
                revision);
        clients.check(
                history.keys(Keys.ALL, revision).stream().noneMatch(kv -> kv.lease() == id),
                ViolationCollector.LEASE,
                "lease %s has kept a key after revision %s",
                id,
                revision);
        clients.mark(EtcdPlan.Mark.LEASE_EXPIRED);
    }

    private void lock(long id) {
        clients.call(
                "/v3lockpb.Lock/Lock",
                new Concurrency.LockRequest(LOCK, id),
                Concurrency.LockResponse.class,
                reply -> {
                    Concurrency.LockResponse answer = reply.answer();
                    if (reply.status().is(EtcdError.SESSION_EXPIRED))
                        clients.mark(EtcdPlan.Mark.LOCK_WAITER_EXPIRED);
                    if (answer == null) return;
                    clients.mark(EtcdPlan.Mark.LOCK_WON);
                    history.whenReached(
                            reply.revision(),
                            () -> {
                                Optional<Bytes> oldest =
                                        history
                                                .keys(Keys.withPrefix(LOCK), reply.revision())
                                                .stream()
                                                .min(
                                                        Comparator.comparingLong(
                                                                KeyValue::createRevision))
                                                .map(KeyValue::key);
                                clients.check(
                                        oldest.equals(Optional.of(answer.key())),
                                        ViolationCollector.LEASE,
                                        "%s won the lock while its oldest key was %s",
                                        answer,
                                        oldest);
                            });
                    if (clients.random.chance(0.6))
                        clients.after(clients.random.below(1_000), () -> unlock(answer.key()));
                });
    }

    private void unlock(Bytes key) {
        clients.call(
                "/v3lockpb.Lock/Unlock",
                new Concurrency.UnlockRequest(key),
                Header.Only.class,
                _ -> {});
    }
}
