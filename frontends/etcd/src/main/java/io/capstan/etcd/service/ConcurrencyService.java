package io.capstan.etcd.service;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.etcd.auth.Access;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.Concurrency;
import io.capstan.etcd.message.Concurrency.LeaderKey;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.space.Quota;
import io.capstan.etcd.watch.EncodedEvent;
import io.capstan.etcd.watch.Watcher;
import io.capstan.etcd.watch.Watchers;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The services `Lock` and `Election`; see [Candidate].
record ConcurrencyService(
        Keyspace keyspace, Watchers watchers, Access access, LeaseService leases, Quota quota) {
    /// The lease of a candidate that names none. Nobody renews it.
    private static final long OWN_LEASE_SECONDS = 60;

    private static Bytes prefix(Bytes name) {
        return name.concat(Bytes.utf8("/"));
    }

    void lock(Call call, Concurrency.LockRequest request, Bytes encoded) {
        compete(
                call,
                request.name(),
                request.lease(),
                Bytes.EMPTY,
                (own, revision) ->
                        call.reply(revision, new Concurrency.LockResponse(null, own.key())));
    }

    void unlock(Call call, Concurrency.UnlockRequest request, Bytes encoded) {
        RequestChecks.key(request.key());
        access.require(call, Privilege.WRITE, Keys.only(request.key()));
        keyspace.run(call, Step.DELETE, Kv.DeleteRangeRequest.of(Keys.only(request.key())))
                .whenDone(call.then(answer -> call.reply(answer.revision())));
    }

    void campaign(Call call, Concurrency.CampaignRequest request, Bytes encoded) {
        RequestChecks.size(encoded);
        compete(
                call,
                request.name(),
                request.lease(),
                request.value(),
                (own, revision) ->
                        call.reply(
                                revision,
                                new Concurrency.CampaignResponse(
                                        null,
                                        new LeaderKey(
                                                request.name(),
                                                own.key(),
                                                own.createRevision(),
                                                own.lease()))));
    }

    private void compete(
            Call call, Bytes name, long lease, Bytes value, ObjLongConsumer<KeyValue> won) {
        access.require(call, Privilege.READ, Keys.withPrefix(prefix(name)));
        access.require(call, Privilege.WRITE, Keys.only(Candidate.keyOf(prefix(name), lease)));
        if (lease == 0)
            keyspace.run(call, Step.GRANT, new Lease.GrantRequest(OWN_LEASE_SECONDS, 0))
                    .whenDone(
                            call.then(answer ->
                                    compete(
                                            call,
                                            name,
                                            answer.as(Lease.Granted.class).id(),
                                            value,
                                            won)));
        else
            call.after(
                    admit(call, lease, name.length() + value.length()),
                    _ ->
                            new Candidate(call, keyspace, watchers, prefix(name), lease, won)
                                    .enter(value));
    }

    private Promise<Nothing> admit(Call call, long lease, int bytes) {
        return leases.authorize(call, List.of(lease)).then(_ -> quota.admit(call, bytes));
    }

    void proclaim(Call call, Concurrency.ProclaimRequest request, Bytes encoded) {
        RequestChecks.size(encoded);
        LeaderKey leader = authorized(call, request.leader());
        Kv.PutRequest put = Kv.PutRequest.of(leader.key(), request.value(), leader.lease());
        RequestChecks.put(put);
        Kv.TxnRequest guarded =
                new Kv.TxnRequest(
                        List.of(Kv.Compare.createdAt(leader.key(), leader.rev())),
                        List.of(Kv.RequestOp.of(put)),
                        List.of());
        admit(call, leader.lease(), encoded.length())
                .then(_ -> keyspace.run(call, Step.TXN, guarded))
                .whenDone(
                        call.then(answer -> {
                            if (!answer.as(Kv.TxnResponse.class).succeeded())
                                throw EtcdError.ELECTION_NOT_LEADER.exception();
                            call.reply(answer.revision());
                        }),
                        call::fail);
    }

    void resign(Call call, Concurrency.ResignRequest request, Bytes encoded) {
        LeaderKey leader = authorized(call, request.leader());
        keyspace.run(
                        call,
                        Step.TXN,
                        Candidate.removal(Kv.Compare.createdAt(leader.key(), leader.rev())))
                .whenDone(call.then(answer -> call.reply(answer.revision())));
    }

    private LeaderKey authorized(Call call, @Nullable LeaderKey leader) {
        if (leader == null) throw EtcdError.MISSING_LEADER_KEY.exception();
        RequestChecks.key(leader.key());
        access.require(call, Privilege.READ, Keys.only(leader.key()));
        access.require(call, Privilege.WRITE, Keys.only(leader.key()));
        return leader;
    }

    void leader(Call call, Concurrency.LeaderRequest request, Bytes encoded) {
        readLeader(
                call,
                Keys.withPrefix(prefix(request.name())),
                (leader, revision) -> {
                    if (leader.isEmpty()) throw EtcdError.ELECTION_NO_LEADER.exception();
                    call.reply(revision, new Concurrency.LeaderResponse(null, leader.get()));
                });
    }

    private void readLeader(Call call, Keys candidates, ObjLongConsumer<Optional<KeyValue>> then) {
        access.require(call, Privilege.READ, candidates);
        keyspace.runPatiently(
                        call,
                        Step.RANGE,
                        Protobuf.encode(
                                Kv.RangeRequest.byCreation(candidates, Kv.SortOrder.ASCEND, 0)))
                .whenDone(
                        call.then(answer -> {
                            if (!answer.isDone()) throw EtcdError.ANSWER_TOO_LARGE.exception();
                            then.accept(
                                    answer.as(Kv.RangeResponse.class).kvs().stream().findFirst(),
                                    answer.revision());
                        }));
    }

    void observe(Call call, Concurrency.LeaderRequest request, Bytes encoded) {
        Observer observer = new Observer(call, Keys.withPrefix(prefix(request.name())));
        call.onClose(observer::stop);
        call.exchange().onWritable(observer::resume);
        observer.read();
    }

    /// Sends the leader's key whenever its value or the leader changes.
    private final class Observer {
        private final Call call;
        private final Keys candidates;
        private @Nullable Watcher watcher;
        private @Nullable KeyValue leader;

        Observer(Call call, Keys candidates) {
            this.call = call;
            this.candidates = candidates;
        }

        void read() {
            stop();
            call.attempt(() -> readLeader(call, candidates, this::watch));
        }

        private void watch(Optional<KeyValue> found, long readAt) {
            if (found.isEmpty()) leader = null;
            else if (!found.get().equals(leader)) announce(found.get(), readAt);
            if (call.isClosed()) return;
            watcher =
                    new Watcher(candidates, readAt + 1) {
                        @Override
                        protected boolean isWritable() {
                            return call.isWritable();
                        }

                        @Override
                        protected void changed(List<EncodedEvent> events, long revision) {
                            for (EncodedEvent event : events)
                                if (equals(watcher)) apply(event.kv());
                        }

                        @Override
                        protected void compacted(long revision) {
                            read();
                        }
                    };
            watchers.add(watcher);
        }

        private void apply(KeyValue change) {
            if (leader != null && !leader.key().equals(change.key())) return;
            if (change.exists()) announce(change, change.modRevision());
            else read();
        }

        private void announce(KeyValue kv, long revision) {
            leader = kv;
            call.attempt(() -> {
                access.require(call, Privilege.READ, candidates);
                call.send(revision, new Concurrency.LeaderResponse(null, kv));
            });
        }

        void resume() {
            if (watcher != null) watchers.resume(watcher);
        }

        void stop() {
            if (watcher != null) watchers.remove(watcher);
            watcher = null;
        }
    }
}
