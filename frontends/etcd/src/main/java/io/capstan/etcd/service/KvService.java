package io.capstan.etcd.service;

import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.etcd.auth.Access;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.KeyList;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Kv.DeleteRangeRequest;
import io.capstan.etcd.message.Kv.PutRequest;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RangeResponse;
import io.capstan.etcd.message.Kv.RequestOp;
import io.capstan.etcd.message.Kv.TxnRequest;
import io.capstan.etcd.space.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The service `KV`. It checks a request and its user's permissions, and passes it on as it came.
record KvService(Keyspace keyspace, Access access, LeaseService leases, Quota quota) {

    void range(Call call, RangeRequest request, Bytes encoded) {
        RequestChecks.range(request);
        access.require(call, Privilege.READ, request.keys());
        read(
                call,
                Step.RANGE,
                request.keys().isSingle(),
                encoded,
                request.serializable(),
                call.then(answer -> {
                    if (answer.isDone()) {
                        call.reply(answer);
                        return;
                    }
                    long revision = request.revision() > 0 ? request.revision() : answer.revision();
                    new PagedRange(
                                    keyspace,
                                    call,
                                    request,
                                    revision,
                                    all ->
                                            call.reply(
                                                    answer.revision(),
                                                    new RangeResponse(
                                                            null,
                                                            List.of(),
                                                            all.more(),
                                                            all.count()),
                                                    KeyList.ofRange(all.kvs())),
                                    status -> {
                                        if (status.is(EtcdError.COMPACTED)
                                                && request.revision() <= 0)
                                            call.attempt(() -> range(call, request, encoded));
                                        else call.close(status);
                                    })
                            .read(request.keys());
                }));
    }

    private void read(
            Call call,
            Step step,
            boolean isShort,
            Bytes request,
            boolean isSerializable,
            Consumer<Answer> then) {
        if (isSerializable)
            keyspace.readNearby(
                    keyspace.node().cluster(call.user()),
                    step,
                    request,
                    answer -> call.attempt(() -> then.accept(answer)));
        else keyspace.run(call, step, isShort, request, then);
    }

    void put(Call call, PutRequest request, Bytes encoded) {
        RequestChecks.put(request);
        RequestChecks.size(encoded);
        authorize(call, request);
        leases.authorize(
                call,
                List.of(request.lease()),
                () ->
                        quota.admit(
                                call,
                                encoded.length(),
                                () -> keyspace.run(call, Step.PUT, encoded, call::reply)));
    }

    void deleteRange(Call call, DeleteRangeRequest request, Bytes encoded) {
        RequestChecks.key(request.key());
        RequestChecks.size(encoded);
        authorize(call, request);
        keyspace.run(
                call,
                Step.DELETE,
                encoded,
                answer -> {
                    if (answer.kind() == Answer.Kind.OPENED) finishDeletion(call, request, answer);
                    else call.reply(answer);
                });
    }

    /// What it deletes is what existed at the revision before it.
    private void finishDeletion(Call call, DeleteRangeRequest request, Answer opened) {
        long before = opened.revision();
        RangeRequest deleted =
                request.prevKv()
                        ? RangeRequest.of(request.keys(), 0, before)
                        : RangeRequest.count(request.keys(), before);
        new PagedRange(
                        keyspace,
                        call,
                        deleted,
                        before,
                        found ->
                                keyspace.complete(
                                        call,
                                        opened,
                                        () ->
                                                call.reply(
                                                        found.count() > 0 ? before + 1 : before,
                                                        new Kv.DeleteRangeResponse(
                                                                null, found.count(), List.of()),
                                                        KeyList.ofDeletion(found.kvs()))),
                        _ -> call.close(EtcdError.TIMEOUT.status()))
                .read(request.keys());
    }

    void txn(Call call, TxnRequest request, Bytes encoded) {
        RequestChecks.txn(request);
        List<Long> leaseIds = new ArrayList<>();
        if (!access.isUnrestricted(call)) authorize(call, request, leaseIds);
        List<RequestOp> all = request.bothBranches();
        if (all.stream().allMatch(op -> op.request() instanceof RangeRequest)) {
            boolean isSerializable =
                    !all.isEmpty()
                            && all.stream()
                                    .allMatch(op ->
                                            op.request() instanceof RangeRequest range
                                                    && range.serializable());
            read(call, Step.READING_TXN, false, encoded, isSerializable, call::reply);
        } else {
            RequestChecks.size(encoded);
            Runnable write = () -> keyspace.run(call, Step.TXN, encoded, call::reply);
            leases.authorize(
                    call,
                    leaseIds,
                    KeyspaceProgram.hasPut(request)
                            ? () -> quota.admit(call, encoded.length(), write)
                            : write);
        }
    }

    private void authorize(Call call, TxnRequest request, List<Long> leaseIds) {
        for (Kv.Compare compare : request.compare())
            access.require(call, Privilege.READ, compare.keys());
        for (RequestOp op : request.bothBranches())
            switch (Objects.requireNonNull(op.request())) {
                case RangeRequest range -> access.require(call, Privilege.READ, range.keys());
                case PutRequest put -> {
                    authorize(call, put);
                    leaseIds.add(put.lease());
                }
                case DeleteRangeRequest delete -> authorize(call, delete);
                case Record nested -> authorize(call, (TxnRequest) nested, leaseIds);
            }
    }

    private void authorize(Call call, PutRequest request) {
        access.require(call, Privilege.WRITE, Keys.only(request.key()));
        if (request.prevKv()) access.require(call, Privilege.READ, Keys.only(request.key()));
    }

    private void authorize(Call call, DeleteRangeRequest request) {
        access.require(call, Privilege.WRITE, request.keys());
        if (request.prevKv()) access.require(call, Privilege.READ, request.keys());
    }

    void compact(Call call, Kv.CompactionRequest request, Bytes encoded) {
        access.require(call, Privilege.WRITE, Keys.ALL);
        keyspace.run(call, Step.COMPACT, encoded, call::reply);
    }
}
