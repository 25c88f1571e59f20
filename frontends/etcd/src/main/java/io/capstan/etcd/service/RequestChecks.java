package io.capstan.etcd.service;

import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Kv.DeleteRangeRequest;
import io.capstan.etcd.message.Kv.PutRequest;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RequestOp;
import io.capstan.etcd.message.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What is wrong with a request, whatever the keyspace holds. Each check throws etcd's error.
final class RequestChecks {
    /// For the comparisons and each branch of a transaction. Nested ones get what is left.
    private static final int MAX_OPERATIONS = 128;

    /// etcd's 1.5 MiB for a write, less what its own log adds.
    private static final int MAX_WRITE_BYTES = (3 << 19) - 20;

    private RequestChecks() {}

    static void size(Bytes write) {
        if (write.length() > MAX_WRITE_BYTES) throw EtcdError.REQUEST_TOO_LARGE.exception();
    }

    static void key(Bytes key) {
        if (key.isEmpty()) throw EtcdError.EMPTY_KEY.exception();
    }

    static void range(RangeRequest request) {
        key(request.key());
        if (request.sortOrder() == Kv.SortOrder.UNRECOGNIZED
                || request.sortTarget() == Kv.SortTarget.UNRECOGNIZED)
            throw EtcdError.INVALID_SORT_OPTION.exception();
    }

    static void put(PutRequest request) {
        key(request.key());
        if (request.ignoreValue() && !request.value().isEmpty())
            throw EtcdError.VALUE_PROVIDED.exception();
        if (request.ignoreLease() && request.lease() != 0)
            throw EtcdError.LEASE_PROVIDED.exception();
        if (request.key().length() > KeyspaceProgram.MAX_KEY_BYTES)
            throw EtcdError.KEY_TOO_LONG.exception();
    }

    static void txn(TxnRequest request) {
        txn(request, MAX_OPERATIONS);
        writesOf(request.success());
        writesOf(request.failure());
    }

    private static void txn(TxnRequest request, int allowed) {
        int most =
                Math.max(
                        request.compare().size(),
                        Math.max(request.success().size(), request.failure().size()));
        if (most > allowed) throw EtcdError.TOO_MANY_OPERATIONS.exception();
        for (Kv.Compare compare : request.compare()) key(compare.key());
        for (RequestOp op : request.bothBranches())
            switch (op.request()) {
                case null -> throw EtcdError.KEY_NOT_FOUND.exception();
                case RangeRequest range -> range(range);
                case PutRequest put -> put(put);
                case DeleteRangeRequest delete -> key(delete.key());
                case Record nested -> txn((TxnRequest) nested, allowed - most);
            }
    }

    private record BranchWrites(Set<Bytes> puts, List<Keys> deletes) {
        void put(Bytes key) {
            if (!puts.add(key) || deletes.stream().anyMatch(keys -> keys.contains(key)))
                throw EtcdError.DUPLICATE_KEY.exception();
        }
    }

    /// A branch may not put a key twice, nor put and delete it. Like etcd, this overlooks deletions
    /// without an upper bound, and those of a nested transaction after the one with the put.
    private static BranchWrites writesOf(List<RequestOp> branch) {
        BranchWrites writes = new BranchWrites(new TreeSet<>(), new ArrayList<>());
        for (RequestOp op : branch)
            if (op.request() instanceof DeleteRangeRequest delete && !delete.keys().isUnbounded())
                writes.deletes.add(delete.keys());
        for (RequestOp op : branch) {
            if (!(op.request() instanceof TxnRequest nested)) continue;
            BranchWrites either = writesOf(nested.success());
            BranchWrites other = writesOf(nested.failure());
            either.puts.addAll(other.puts);
            either.puts.forEach(writes::put);
            writes.deletes.addAll(either.deletes);
            writes.deletes.addAll(other.deletes);
        }
        for (RequestOp op : branch)
            if (op.request() instanceof PutRequest put) writes.put(put.key());
        return writes;
    }
}
