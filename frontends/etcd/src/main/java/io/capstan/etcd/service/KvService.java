package io.capstan.etcd.service;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.format.Feature;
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
import io.capstan.etcd.message.StatusException;
import io.capstan.etcd.space.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// The service `KV`. It checks a request and its user's permissions, and passes it on as it came.
record KvService(Keyspace keyspace, Access access, LeaseService leases, Quota quota) {

    void range(Call call, RangeRequest request, Bytes encoded) {
        RequestChecks.range(request);
        access.require(call, Privilege.READ, request.keys());
        boolean isSingle = request.keys().isSingle();
        read(call, Step.RANGE, isSingle, encoded, request.serializable())
                .whenDone(
                        call.then(answer -> {
                            if (answer.isDone()) call.reply(answer);
                            else readPages(call, request, encoded, answer.revision());
                        }));
    }

    private void readPages(Call call, RangeRequest request, Bytes encoded, long now) {
        new PagedRange(keyspace, call, request, request.revision() > 0 ? request.revision() : now)
                .read(request.keys())
                .whenDone(
                        all -> {
                            var head = new RangeResponse(null, List.of(), all.more(), all.count());
                            call.reply(now, head, KeyList.ofRange(all.kvs()));
                        },
                        StatusException.class,
                        why -> {
                            if (why.status().is(EtcdError.COMPACTED) && request.revision() <= 0)
                                call.attempt(() -> range(call, request, encoded));
                            else call.fail(why);
                        });
    }

    private Promise<Answer> read(
            Call call, Step step, boolean isShort, Bytes request, boolean isSerializable) {
        return isSerializable
                ? keyspace.readNearby(keyspace.node().cluster(call.user()), step, request)
                : keyspace.run(call, step, isShort, request);
    }

    void put(Call call, PutRequest request, Bytes encoded) {
        RequestChecks.put(request);
        RequestChecks.size(encoded);
        authorize(call, request);
        leases.authorize(call, List.of(request.lease()))
                .then(_ -> quota.admit(call, encoded.length()))
                .then(_ -> keyspace.run(call, Step.PUT, encoded))
                .whenDone(call::reply, call::fail);
    }

    void deleteRange(Call call, DeleteRangeRequest request, Bytes encoded) {
        RequestChecks.key(request.key());
        RequestChecks.size(encoded);
        authorize(call, request);
        keyspace.run(call, Step.DELETE, encoded)
                .whenDone(answer -> {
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
        call.after(
                new PagedRange(keyspace, call, deleted, before)
                        .read(request.keys())
                        .recover(
                                StatusException.class,
                                _ -> Promise.failed(EtcdError.TIMEOUT.exception()))
                        .then(found -> keyspace.complete(call, opened).map(_ -> found)),
                found ->
                        call.reply(
                                found.count() > 0 ? before + 1 : before,
                                new Kv.DeleteRangeResponse(null, found.count(), List.of()),
                                KeyList.ofDeletion(found.kvs())));
    }

    void txn(Call call, TxnRequest request, Bytes encoded) {
        RequestChecks.txn(request);
        List<Long> leaseIds = new ArrayList<>();
        if (!access.isUnrestricted(call)) authorize(call, request, leaseIds);
        List<RequestOp> all = request.bothBranches();
        if (all.stream().allMatch(op -> op.request() instanceof RangeRequest)) {
            boolean isSerializable = request.isSerializable();
            call.after(
                    pastDeletedKeys(
                            call,
                            request,
                            () -> read(call, Step.READING_TXN, false, encoded, isSerializable)),
                    call::reply);
        } else {
            RequestChecks.size(encoded);
            boolean grows = KeyspaceProgram.hasPut(request);
            leases.authorize(call, leaseIds)
                    .then(_ -> grows ? quota.admit(call, encoded.length()) : Promise.done())
                    .then(_ ->
                            pastDeletedKeys(
                                    call, request, () -> keyspace.run(call, Step.TXN, encoded)))
                    .whenDone(call::reply, call::fail);
        }
    }

    /// Each use of a lock leaves a deleted key in its range. A transaction that has examined too
    /// many rows had no effect, and runs once more after the deleted keys of its ranges are
    /// archived.
    private Promise<Answer> pastDeletedKeys(
            Call call, TxnRequest request, Supplier<Promise<Answer>> attempt) {
        return attempt.get()
                .then(answer -> {
                    if (!answer.status().is(EtcdError.TRANSACTION_TOO_LARGE)
                            || !keyspace.node().view().allows(Feature.ARCHIVED_KEYS))
                        return Promise.of(answer);
                    List<Keys> ranges =
                            keysReadBy(request).stream()
                                    .filter(keys -> !keys.isSingle())
                                    .distinct()
                                    .toList();
                    return ranges.isEmpty()
                            ? Promise.of(answer)
                            : Promise.forEach(ranges, keys -> archive(call, keys))
                                    .then(_ -> attempt.get());
                });
    }

    private Promise<Promise.Nothing> archive(Call call, Keys keys) {
        Keys[] rest = {keys};
        return Promise.until(() ->
                call.require(keyspace.run(call, Step.ARCHIVE, rest[0]))
                        .map(answer -> {
                            Answer.Page page = answer.as(Answer.Page.class);
                            rest[0] = keys.from(page.next());
                            return !page.more();
                        }));
    }

    private static List<Keys> keysReadBy(TxnRequest request) {
        List<Keys> all = new ArrayList<>();
        for (Kv.Compare compare : request.compare()) all.add(compare.keys());
        for (RequestOp op : request.bothBranches())
            switch (Objects.requireNonNull(op.request())) {
                case RangeRequest range -> all.add(range.keys());
                case PutRequest _ -> {}
                case DeleteRangeRequest delete -> all.add(delete.keys());
                case Record nested -> all.addAll(keysReadBy((TxnRequest) nested));
            }
        return all;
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
        keyspace.run(call, Step.COMPACT, encoded).whenDone(call::reply);
    }
}
