package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The messages of the service `etcdserverpb.KV`.
public interface Kv {
    enum SortOrder {
        NONE,
        ASCEND,
        DESCEND,
        UNRECOGNIZED
    }

    enum SortTarget {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE,
        UNRECOGNIZED
    }

    record RangeRequest(
            Bytes key,
            Bytes rangeEnd,
            long limit,
            long revision,
            SortOrder sortOrder,
            SortTarget sortTarget,
            boolean serializable,
            boolean keysOnly,
            boolean countOnly,
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision) {
        public static RangeRequest of(Keys keys, long limit, long revision) {
            return new RangeRequest(
                    keys.key(),
                    keys.end(),
                    limit,
                    revision,
                    SortOrder.NONE,
                    SortTarget.KEY,
                    false,
                    false,
                    false,
                    0,
                    0,
                    0,
                    0);
        }

        public static RangeRequest count(Keys keys, long revision) {
            return new RangeRequest(
                    keys.key(),
                    keys.end(),
                    0,
                    revision,
                    SortOrder.NONE,
                    SortTarget.KEY,
                    false,
                    false,
                    true,
                    0,
                    0,
                    0,
                    0);
        }

        /// The first key by its creation; `maxCreateRevision` is no bound if it is 0.
        public static RangeRequest byCreation(Keys keys, SortOrder order, long maxCreateRevision) {
            return new RangeRequest(
                    keys.key(),
                    keys.end(),
                    1,
                    0,
                    order,
                    SortTarget.CREATE,
                    false,
                    false,
                    false,
                    0,
                    0,
                    0,
                    maxCreateRevision);
        }

        public Keys keys() {
            return new Keys(key, rangeEnd);
        }
    }

    record RangeResponse(@Nullable Header header, List<KeyValue> kvs, boolean more, long count) {}

    record PutRequest(
            Bytes key,
            Bytes value,
            long lease,
            boolean prevKv,
            boolean ignoreValue,
            boolean ignoreLease) {
        public static PutRequest of(Bytes key, Bytes value, long lease) {
            return new PutRequest(key, value, lease, false, false, false);
        }
    }

    record PutResponse(@Nullable Header header, @Nullable KeyValue prevKv) {}

    record DeleteRangeRequest(Bytes key, Bytes rangeEnd, boolean prevKv) {
        public static DeleteRangeRequest of(Keys keys) {
            return new DeleteRangeRequest(keys.key(), keys.end(), false);
        }

        public Keys keys() {
            return new Keys(key, rangeEnd);
        }
    }

    record DeleteRangeResponse(@Nullable Header header, long deleted, List<KeyValue> prevKvs) {}

    record RequestOp(
            @Nullable RangeRequest requestRange,
            @Nullable PutRequest requestPut,
            @Nullable DeleteRangeRequest requestDeleteRange,
            @Nullable TxnRequest requestTxn) {
        public static RequestOp of(Record request) {
            return new RequestOp(
                    request instanceof RangeRequest range ? range : null,
                    request instanceof PutRequest put ? put : null,
                    request instanceof DeleteRangeRequest delete ? delete : null,
                    request instanceof TxnRequest txn ? txn : null);
        }

        /// The one that counts if several are set; null if none is.
        public @Nullable Record request() {
            if (requestTxn != null) return requestTxn;
            if (requestDeleteRange != null) return requestDeleteRange;
            return requestPut != null ? requestPut : requestRange;
        }
    }

    record ResponseOp(
            @Nullable RangeResponse responseRange,
            @Nullable PutResponse responsePut,
            @Nullable DeleteRangeResponse responseDeleteRange,
            @Nullable TxnResponse responseTxn) {}

    enum CompareResult {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL,
        UNRECOGNIZED
    }

    enum CompareTarget {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE,
        UNRECOGNIZED
    }

    record Compare(
            CompareResult result,
            CompareTarget target,
            Bytes key,
            long version,
            long createRevision,
            long modRevision,
            Bytes value,
            long lease,
            @Field(number = 64) Bytes rangeEnd) {
        public static Compare createdAt(Bytes key, long revision) {
            return new Compare(
                    CompareResult.EQUAL,
                    CompareTarget.CREATE,
                    key,
                    0,
                    revision,
                    0,
                    Bytes.EMPTY,
                    0,
                    Bytes.EMPTY);
        }

        public Keys keys() {
            return new Keys(key, rangeEnd);
        }
    }

    record TxnRequest(List<Compare> compare, List<RequestOp> success, List<RequestOp> failure) {
        public List<RequestOp> bothBranches() {
            return Stream.concat(success.stream(), failure.stream()).toList();
        }

        public boolean isSerializable() {
            List<RequestOp> all = bothBranches();
            return !all.isEmpty()
                    && all.stream()
                            .allMatch(op ->
                                    op.request() instanceof RangeRequest range
                                            && range.serializable());
        }
    }

    record TxnResponse(@Nullable Header header, boolean succeeded, List<ResponseOp> responses) {}

    record CompactionRequest(long revision, boolean physical) {}
}
