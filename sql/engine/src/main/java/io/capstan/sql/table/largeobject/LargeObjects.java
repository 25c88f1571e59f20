package io.capstan.sql.table.largeobject;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The large objects of a database as one transaction sees them. It checks no privileges.
///
/// Invariant: chunks are read as of their object's row: in the snapshot, or the newest if the
/// transaction has locked it.
public final class LargeObjects {
    private static final long FIRST_OID = 16_384;
    private static final long OID_COUNT = (1L << 32) - FIRST_OID;
    private static final int CHUNK_BYTES = LargeObject.CHUNK_BYTES;

    /// 1 MiB.
    private static final int CHUNKS_PER_READ = 64;

    private final SqlTransaction transaction;
    private final Database database;
    private final String keyspace;
    private final Set<Long> locked = new TreeSet<>();
    private final OpenLargeObjects open;

    public LargeObjects(SqlTransaction transaction) {
        this.transaction = transaction;
        database = transaction.database();
        keyspace = database.keyspace();
        open = new OpenLargeObjects(transaction.chunks());
    }

    public boolean belongTo(SqlTransaction other) {
        return transaction.equals(other);
    }

    public OpenLargeObjects open() {
        return open;
    }

    public LargeObject get(long oid) {
        return find(oid).orElseThrow(() -> undefined(oid));
    }

    public Optional<LargeObject> find(long oid) {
        return decode(
                oid,
                transaction
                        .verifier()
                        .<@Nullable Bytes>read(store -> store.get(keyspace, LargeObject.key(oid))));
    }

    /// Outside the transaction.
    public Optional<LargeObject> newest(long oid) {
        return decode(
                oid,
                database.store().get(keyspace, LargeObject.key(oid), Consistency.LINEARIZABLE));
    }

    /// In the order of their oids.
    public void forEach(Consumer<LargeObject> action) {
        forEach(scan -> transaction.verifier().read(store -> store.scan(scan)), keyspace, action);
    }

    /// The same for another database, outside the transaction.
    public void forEachIn(String name, Consumer<LargeObject> action) {
        forEach(
                scan -> database.store().scan(scan, Consistency.LINEARIZABLE),
                KeyspaceNames.ofDatabase(name),
                action);
    }

    private void forEach(Function<KvScan, KvPage> source, String in, Consumer<LargeObject> action) {
        new KvCursor(source, KvScan.ofPrefix(in, LargeObject.PREFIX, KvCursor.MAX_PAGE_ROWS))
                .forEachPage(page -> {
                    database.waitLimit().check();
                    page.forEach(row -> action.accept(LargeObject.decode(row.key(), row.value())));
                });
    }

    public boolean isLocked(long oid) {
        return locked.contains(oid);
    }

    /// Its newest state, which the methods that change it take.
    public LargeObject lock(long oid) {
        return lockIfPresent(oid).orElseThrow(() -> undefined(oid));
    }

    public Optional<LargeObject> lockIfPresent(long oid) {
        if (locked.isEmpty()) database.store().require(Feature.LARGE_VALUES, "a large object");
        Bytes row = transaction.verifier().lockOther(LargeObject.key(oid));
        if (locked.add(oid)) transaction.chunks().onRollback(() -> locked.remove(oid));
        return decode(oid, row);
    }

    /// With the oid 0 it chooses one.
    public LargeObject create(long wantedOid, String owner, Bytes revision) {
        long oid = wantedOid == 0 ? unusedOid() : wantedOid;
        if (lockIfPresent(oid).isPresent())
            throw SqlErrors.of(SqlState.UNIQUE_VIOLATION, "large object %s already exists", oid);
        var created =
                new LargeObject(oid, 0, revision, new AccessList(0, 0, 0, owner, false, null));
        put(created);
        return created;
    }

    /// A dump brings its own oids. Growing steps pass a million of them in twenty tries.
    private long unusedOid() {
        database.store().require(Feature.LARGE_VALUES, "a large object");
        for (long next = 1; ; next = 2 * next % OID_COUNT) {
            long step = next;
            long oid =
                    FIRST_OID
                            + count(
                                    database.getAndUpdate(
                                            LargeObject.COUNTER,
                                            row -> Bytes.ofLong(count(row, step))),
                                    step);
            if (find(oid).isEmpty()) return oid;
        }
    }

    private static long count(@Nullable Bytes counter, long step) {
        return ((counter == null ? 0 : counter.longAt(0)) + step) % OID_COUNT;
    }

    public void put(LargeObject object) {
        transaction.store().put(keyspace, LargeObject.key(object.oid()), object.encode());
    }

    public void remove(LargeObject object) {
        deleteChunks(object, 0);
        transaction.store().delete(keyspace, LargeObject.key(object.oid()));
    }

    /// The range lies within the object.
    public Bytes read(LargeObject object, int from, int until) {
        return read(
                object,
                from,
                until,
                keys -> transaction.store().getUnchecked(keyspace, keys, isLocked(object.oid())));
    }

    /// The same for a state that others have changed since this exported snapshot.
    public Bytes readEarlier(LargeObject object, long snapshot, int from, int until) {
        KvTransaction past = database.begin(Isolation.SNAPSHOT, true, null, database.waitLimit());
        try {
            past.useSnapshot(snapshot);
            return read(object, from, until, keys -> past.getAll(keyspace, keys));
        } finally {
            past.rollback();
        }
    }

    private Bytes read(
            LargeObject object,
            int from,
            int until,
            Function<List<Bytes>, List<@Nullable Bytes>> store) {
        var out = new WireWriter(until - from);
        for (int at = from; at < until; ) {
            database.waitLimit().check();
            List<Bytes> keys =
                    IntStream.range(at / CHUNK_BYTES, Math.ceilDiv(until, CHUNK_BYTES))
                            .limit(CHUNKS_PER_READ)
                            .mapToObj(object::chunkKey)
                            .toList();
            for (Bytes chunk : store.apply(keys)) {
                int start = at - at % CHUNK_BYTES;
                if (chunk == null
                        || chunk.length() != Math.min(CHUNK_BYTES, object.length() - start))
                    throw damaged(object);
                out.raw(chunk.slice(at - start, Math.min(chunk.length(), until - start)));
                at = start + CHUNK_BYTES;
            }
        }
        return out.take();
    }

    /// A lock ends with its leader, and another writer is then only a conflict.
    private MalformedDataException damaged(LargeObject object) {
        if (isLocked(object.oid()))
            transaction.store().confirmLock(keyspace, LargeObject.key(object.oid()));
        return new MalformedDataException(
                "a chunk of large object " + object.oid() + " is missing");
    }

    /// Zeros fill the gap before an `offset` beyond its end.
    public void write(LargeObject object, long offset, Bytes data, Bytes revision) {
        if (offset > LargeObject.MAX_BYTES - data.length())
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "large object %s would exceed the maximum size of %s bytes",
                    object.oid(),
                    LargeObject.MAX_BYTES);
        int from = (int) offset;
        int until = from + data.length();
        int length = Math.max(object.length(), until);
        for (int number = Math.min(from, object.length()) / CHUNK_BYTES;
                number * CHUNK_BYTES < until;
                number++) {
            int start = number * CHUNK_BYTES;
            int end = Math.min(length, start + CHUNK_BYTES);
            byte[] chunk = new byte[end - start];
            if (start < object.length() && (start < from || end > until))
                read(object, start, Math.min(end, object.length())).copyTo(chunk, 0);
            if (end > from)
                data.slice(Math.max(0, start - from), Math.min(end, until) - from)
                        .copyTo(chunk, Math.max(0, from - start));
            transaction.chunks().write(keyspace, object.chunkKey(number), Bytes.wrap(chunk));
        }
        put(object.changed(length, revision));
    }

    public void truncate(LargeObject object, long length, Bytes revision) {
        if (length >= object.length()) {
            write(object, length, Bytes.EMPTY, revision);
            return;
        }
        int whole = (int) length / CHUNK_BYTES;
        Bytes tail = read(object, whole * CHUNK_BYTES, (int) length);
        deleteChunks(object, whole);
        LargeObject shorter = object.changed(whole * CHUNK_BYTES, revision);
        write(shorter, shorter.length(), tail, revision);
    }

    private void deleteChunks(LargeObject object, int first) {
        for (int number = first; number < object.chunkCount(); number++)
            transaction.store().deleteUnchecked(keyspace, object.chunkKey(number));
    }

    private static Optional<LargeObject> decode(long oid, @Nullable Bytes row) {
        return Optional.ofNullable(row)
                .map(found -> LargeObject.decode(LargeObject.key(oid), found));
    }

    private static SqlException undefined(long oid) {
        return SqlErrors.of(SqlState.UNDEFINED_OBJECT, "large object %s does not exist", oid);
    }
}
