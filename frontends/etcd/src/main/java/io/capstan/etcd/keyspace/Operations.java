package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv.Compare;
import io.capstan.etcd.message.Kv.CompareTarget;
import io.capstan.etcd.message.Kv.DeleteRangeRequest;
import io.capstan.etcd.message.Kv.DeleteRangeResponse;
import io.capstan.etcd.message.Kv.PutRequest;
import io.capstan.etcd.message.Kv.PutResponse;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RangeResponse;
import io.capstan.etcd.message.Kv.RequestOp;
import io.capstan.etcd.message.Kv.ResponseOp;
import io.capstan.etcd.message.Kv.TxnRequest;
import io.capstan.etcd.message.Kv.TxnResponse;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Range, Put, DeleteRange and Txn. Every error is found before the first write.
///
/// A transaction first decides all its comparisons, nested ones too, on the state before it. Then
/// it checks the chosen operations, and runs them in order; each sees the earlier ones.
final class Operations {
    /// A range in a transaction that only reads is given up once it holds so much. A command's
    /// budget is small enough by itself.
    static final long MAX_QUERY_BYTES = 32 << 20;

    /// Protobuf adds at least so much to a key and its value.
    private static final int MIN_FIELD_BYTES = 8;

    /// Keys that exist, and the key at which to look for more; empty if there are none.
    record Found(List<Change> keys, Bytes next) {}

    private final ProgramRows rows;
    private final State state;
    private final History history;
    private final Leases leases;
    private final long maxHeldBytes;

    /// The keys and values that a transaction's answer has so far.
    private long answerBytes;

    Operations(ProgramRows rows, State state, History history, Leases leases, long maxHeldBytes) {
        this.rows = rows;
        this.maxHeldBytes = maxHeldBytes;
        this.state = state;
        this.history = history;
        this.leases = leases;
    }

    /// Null if it [exceeds][Selection#exceeds] `maxBytes`, unless that is no limit, or has examined
    /// too many rows.
    @Nullable Selection select(RangeRequest request, long maxBytes) {
        boolean isLimited = maxBytes != Long.MAX_VALUE;
        Selection selection = new Selection(request);
        long revision = request.revision() > 0 ? request.revision() : history.latest();
        Bytes next =
                history.scan(
                        request.keys(),
                        revision,
                        isLimited ? ScanLimit.RANGE : ScanLimit.NONE,
                        change -> {
                            if (selection.counts(change.kv()))
                                selection.add(
                                        selection.needsValues()
                                                ? history.withValue(change)
                                                : change.kv());
                            if (selection.bytes() > maxHeldBytes)
                                rows.requireOutputFits(selection.bytes());
                            return !isLimited || !selection.exceeds(maxBytes);
                        });
        return isLimited && (!next.isEmpty() || selection.exceeds(maxBytes)) ? null : selection;
    }

    PutResponse put(PutRequest request) {
        requireSpace();
        leases.require(request.lease());
        requireKey(request);
        return put(request, null);
    }

    private void requireSpace() {
        if (state.has(Cluster.AlarmType.NOSPACE)) throw EtcdError.NO_SPACE.exception();
    }

    private void requireKey(PutRequest request) {
        boolean needsKey = request.ignoreValue() || request.ignoreLease();
        if (needsKey && before(request.key()) == null) throw EtcdError.KEY_NOT_FOUND.exception();
    }

    private @Nullable Change before(Bytes key) {
        return history.at(history.newest(key), state.revision);
    }

    private PutResponse put(PutRequest request, @Nullable Header header) {
        Change newest = history.newest(request.key());
        Change old = history.at(newest, Long.MAX_VALUE);
        Bytes value = request.value();
        long lease = request.lease();
        if (request.ignoreValue() || request.ignoreLease()) {
            Change kept = Objects.requireNonNull(old == null ? before(request.key()) : old);
            if (request.ignoreValue()) value = history.withValue(kept).value();
            if (request.ignoreLease()) lease = kept.kv().lease();
        }
        history.put(newest, request.key(), value, lease);
        return new PutResponse(
                header, request.prevKv() && old != null ? history.withValue(old) : null);
    }

    /// The keys that exist, but no more than `most`.
    Found existing(Keys keys, int most, ScanLimit limit) {
        List<Change> found = new ArrayList<>();
        Bytes next =
                history.scan(
                        keys,
                        Long.MAX_VALUE,
                        limit,
                        change -> found.add(change) && found.size() < most);
        return new Found(found, found.size() == most ? found.getLast().kv().key() : next);
    }

    DeleteRangeResponse delete(List<Change> found, boolean wantsPrevious, boolean hasHeader) {
        List<KeyValue> previous =
                wantsPrevious ? found.stream().map(history::withValue).toList() : List.of();
        found.forEach(history::delete);
        return new DeleteRangeResponse(
                hasHeader ? Header.at(history.latest()) : null, found.size(), previous);
    }

    TxnResponse txn(TxnRequest request) {
        if (request.bothBranches().stream().anyMatch(op -> op.requestPut() != null)) requireSpace();
        ArrayDeque<Boolean> decisions = new ArrayDeque<>();
        List<Record> chosen = new ArrayList<>();
        decide(request, decisions, chosen);
        for (Record each : chosen)
            if (each instanceof PutRequest put) {
                requireKey(put);
                leases.require(put.lease());
            }
        for (Record each : chosen)
            if (each instanceof RangeRequest range && range.revision() != 0)
                state.requireReadable(range.revision());
        return run(request, decisions, null);
    }

    private void decide(TxnRequest request, ArrayDeque<Boolean> decisions, List<Record> chosen) {
        boolean succeeded = request.compare().stream().allMatch(this::holds);
        decisions.add(succeeded);
        for (RequestOp op : succeeded ? request.success() : request.failure())
            if (op.request() instanceof TxnRequest nested) decide(nested, decisions, chosen);
            else chosen.add(Objects.requireNonNull(op.request()));
    }

    private TxnResponse run(
            TxnRequest request, ArrayDeque<Boolean> decisions, @Nullable Header header) {
        boolean succeeded = decisions.remove();
        List<ResponseOp> responses = new ArrayList<>();
        for (RequestOp op : succeeded ? request.success() : request.failure())
            responses.add(counted(run(op, decisions)));
        return new TxnResponse(header, succeeded, responses);
    }

    /// Fails as the finished answer would, but before that is collected and encoded.
    private ResponseOp counted(ResponseOp response) {
        if (response.responseRange() != null) response.responseRange().kvs().forEach(this::count);
        if (response.responseDeleteRange() != null)
            response.responseDeleteRange().prevKvs().forEach(this::count);
        if (response.responsePut() != null) count(response.responsePut().prevKv());
        rows.requireOutputFits(answerBytes);
        return response;
    }

    private void count(@Nullable KeyValue kv) {
        if (kv != null) answerBytes += MIN_FIELD_BYTES + kv.key().length() + kv.value().length();
    }

    private ResponseOp run(RequestOp op, ArrayDeque<Boolean> decisions) {
        return switch (Objects.requireNonNull(op.request())) {
            case RangeRequest range -> new ResponseOp(range(range), null, null, null);
            case PutRequest put ->
                    new ResponseOp(null, put(put, Header.at(state.revision + 1)), null, null);
            case DeleteRangeRequest delete ->
                    new ResponseOp(
                            null,
                            null,
                            delete(
                                    existing(delete.keys(), Integer.MAX_VALUE, ScanLimit.NONE)
                                            .keys(),
                                    delete.prevKv(),
                                    true),
                            null);
            case Record nested ->
                    new ResponseOp(
                            null, null, null, run((TxnRequest) nested, decisions, Header.at(0)));
        };
    }

    private RangeResponse range(RangeRequest request) {
        return Objects.requireNonNull(select(request, Long.MAX_VALUE))
                .response(Header.at(history.latest()));
    }

    /// All keys of the range must satisfy it. If there is none, the numbers are 0, and a comparison
    /// of values fails.
    private boolean holds(Compare compare) {
        boolean[] found = {false};
        boolean[] holds = {true};
        history.scan(
                compare.keys(),
                state.revision,
                change -> {
                    found[0] = true;
                    holds[0] =
                            holds(
                                    compare,
                                    compare.target() == CompareTarget.VALUE
                                            ? history.withValue(change)
                                            : change.kv());
                    return holds[0];
                });
        if (found[0]) return holds[0];
        return compare.target() != CompareTarget.VALUE
                && holds(compare, KeyValue.deleted(compare.key(), 0));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        int order =
                switch (compare.target()) {
                    case VERSION -> Long.compare(kv.version(), compare.version());
                    case CREATE -> Long.compare(kv.createRevision(), compare.createRevision());
                    case MOD -> Long.compare(kv.modRevision(), compare.modRevision());
                    case VALUE -> kv.value().compareTo(compare.value());
                    case LEASE -> Long.compare(kv.lease(), compare.lease());
                    case UNRECOGNIZED -> 0;
                };
        return switch (compare.result()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
            case UNRECOGNIZED -> true;
        };
    }
}
