package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The leases of the keyspace. A renewal is an entry of the log that moves the lease's [Deadline].
///
/// Invariants
/// 1. A lease does not expire before its time to live has passed since its last renewal.
/// 2. A new leader waits the whole time to live first, because nobody could renew without a leader.
final class Leases {
    private static final long MIN_TTL_SECONDS = 2;
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;

    /// What protobuf adds to a key, at most.
    private static final int KEY_FIELD_BYTES = 3;

    private final ProgramRows rows;

    Leases(ProgramRows rows) {
        this.rows = rows;
    }

    /// The granted time to live, or 0 if there is no such lease.
    long ttl(long id) {
        return rows.value(RowKeys.lease(id)).map(value -> value.longAt(0)).orElse(0L);
    }

    /// The id 0 stands for no lease.
    void require(long id) {
        if (id != 0 && ttl(id) == 0) throw EtcdError.LEASE_NOT_FOUND.exception();
    }

    Lease.Granted grant(Lease.GrantRequest request) {
        if (request.ttl() > MAX_TTL_SECONDS) throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
        if (request.id() != 0 && ttl(request.id()) != 0) throw EtcdError.LEASE_EXISTS.exception();
        long id = request.id();
        while (id == 0 || ttl(id) != 0) id = rows.random() >>> 1;
        set(id, request.ttl());
        return renew(id);
    }

    void set(long id, long ttl) {
        rows.put(
                RowKeys.lease(id), Bytes.ofLong(Math.clamp(ttl, MIN_TTL_SECONDS, MAX_TTL_SECONDS)));
    }

    Lease.Granted renew(long id) {
        long ttl = ttl(id);
        if (ttl > 0) expireIn(id, ttl * 1000, ttl * 1000);
        return new Lease.Granted(null, id, ttl);
    }

    void expireIn(long id, long millis, long graceMillis) {
        Bytes call = Step.EXPIRE.arguments(Protobuf.encode(new Lease.Id(id)));
        rows.put(
                RowKeys.expiry(id),
                new Deadline(rows.time().millis() + millis, graceMillis, KeyspaceProgram.KIND, call)
                        .encode());
    }

    void remove(long id) {
        rows.delete(RowKeys.lease(id));
        rows.delete(RowKeys.expiry(id));
    }

    /// The lease's keys from `first` on, in order.
    List<Bytes> attached(long id, Bytes first, int limit) {
        return attached(id, first, limit, Integer.MAX_VALUE);
    }

    private List<Bytes> attached(long id, Bytes first, int limit, int enoughBytes) {
        List<Bytes> keys = new ArrayList<>();
        long[] bytes = {0};
        Bytes end = RowKeys.attachment(id, Bytes.EMPTY).prefixEnd();
        rows.scan(
                new KeyRange(RowKeys.attachment(id, first), end),
                row -> {
                    keys.add(RowKeys.attachedKey(row.key()));
                    bytes[0] += keys.getLast().length();
                    rows.requireOutputFits(bytes[0]);
                    return keys.size() < limit
                            && bytes[0] + (long) KEY_FIELD_BYTES * keys.size() < enoughBytes;
                });
        return keys;
    }

    Answer.LeasePage timeToLive(Answer.LeaseRequest request) {
        long id = request.id();
        long ttl = ttl(id);
        if (ttl == 0) return new Answer.LeasePage(id, -1, 0, List.of(), false);
        long leftMillis =
                rows.value(RowKeys.expiry(id)).map(Leases::dueMillis).orElse(0L)
                        - rows.time().millis();
        int pageBytes = request.pageBytes() == 0 ? Integer.MAX_VALUE : request.pageBytes();
        List<Bytes> keys =
                request.keys()
                        ? attached(id, request.first(), Integer.MAX_VALUE, pageBytes)
                        : List.of();
        boolean isFull =
                keys.stream().mapToInt(key -> KEY_FIELD_BYTES + key.length()).sum() >= pageBytes;
        return new Answer.LeasePage(
                id, Math.clamp((leftMillis - 1) / 1000, 0, ttl), ttl, keys, isFull);
    }

    /// In the order in which they expire.
    Lease.LeasesResponse list() {
        record Due(long millis, long id) {}
        List<Due> all = new ArrayList<>();
        rows.scan(
                RowKeys.withPrefix(RowKeys.EXPIRIES),
                row ->
                        all.add(
                                new Due(
                                        dueMillis(row.value()),
                                        row.key().longAt(RowKeys.EXPIRIES.length()))));
        all.sort(Comparator.comparingLong(Due::millis));
        return new Lease.LeasesResponse(
                null, all.stream().map(due -> new Lease.Id(due.id())).toList());
    }

    private static long dueMillis(Bytes deadline) {
        return Deadline.decode(deadline).orElseThrow().atMillis();
    }
}
