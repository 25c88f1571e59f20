package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// How far an UPDATE or DELETE in batches has come. It is a row of the database's main keyspace,
/// which each batch locks first and commits with its changes. So it is exact after any failure.
///
/// See sql/design/batches.md.
///
/// @param id tells it from an earlier run of the same name
/// @param next where the next batch begins; null once the run is finished
public record BatchRun(
        String name, long id, Request request, @Nullable Position next, Totals totals) {
    /// A further run removes the oldest one; a finished one if there is any.
    static final int MAX_RUNS = 1_000;

    /// The role that has begun a run, as it was then. A name alone can pass to another role.
    ///
    /// @param named when the role got this name
    /// @param renames how many renames of roles the database had recorded
    public record Owner(String role, HybridTime named, int renames) {}

    /// The statement of a run.
    ///
    /// @param text may lack its end
    /// @param textHash of the whole text and the parameters
    /// @param fingerprint of these, and of what else decides which rows it changes
    public record Request(
            Owner owner,
            int tableOid,
            boolean deletes,
            String text,
            long textHash,
            long fingerprint) {}

    /// A place in the table, or in one of its partitions or children.
    ///
    /// @param from empty at the beginning. Otherwise a key, or in a hashed table the continuation
    ///   of a scan, which holds only for the storage with this id and order.
    public record Position(int tableOid, int storageId, boolean isOrdered, Bytes from) {
        public static final Position FIRST = before(0);

        static Position before(int tableOid) {
            return new Position(tableOid, 0, false, Bytes.EMPTY);
        }

        static Position in(TableDefinition table, Bytes from) {
            TableStorage storage = table.storage();
            return new Position(table.oid(), storage.id(), storage.keyspace().ordered(), from);
        }
    }

    /// What its committed batches have done. The times are in Unix microseconds.
    public record Totals(
            long batches, long readRows, long changedRows, long startMicros, long lastMicros) {}

    public boolean isFinished() {
        return next == null;
    }

    /// The run after one more batch.
    public BatchRun after(BatchScan batch, long changedRows, long nowMicros) {
        return new BatchRun(
                name,
                id,
                request,
                batch.next(),
                new Totals(
                        totals.batches + 1,
                        totals.readRows + batch.readRows(),
                        totals.changedRows + changedRows,
                        totals.startMicros,
                        nowMicros));
    }

    /// Waits for a batch of that run whose commit is still under way.
    public static Optional<BatchRun> lock(SqlTransaction transaction, String name) {
        return Optional.ofNullable(transaction.verifier().lockOther(keyOf(name)))
                .map(BatchRun::decode);
    }

    /// The transaction must have [locked][#lock] it.
    public void write(SqlTransaction transaction) {
        transaction.store().put(transaction.database().keyspace(), keyOf(name), encode());
    }

    public static List<BatchRun> all(SqlTransaction transaction) {
        KvScan all =
                KvScan.ofPrefix(
                        transaction.database().keyspace(), StorageKeys.BATCH_RUNS, MAX_RUNS);
        return new KvCursor(scan -> transaction.verifier().read(store -> store.scan(scan)), all)
                .readAll().stream().map(row -> decode(row.value())).toList();
    }

    /// Call it before a run with a new name is written.
    public static void makeRoom(SqlTransaction transaction) {
        List<BatchRun> runs = new ArrayList<>(all(transaction));
        runs.sort(
                Comparator.comparing((BatchRun run) -> !run.isFinished())
                        .thenComparingLong(run -> run.totals.lastMicros));
        for (BatchRun old : runs.subList(0, Math.max(0, runs.size() + 1 - MAX_RUNS)))
            if (lock(transaction, old.name).equals(Optional.of(old)))
                transaction.store().delete(transaction.database().keyspace(), keyOf(old.name));
    }

    /// A rewrite has copied the rows of an ordered table under the same primary keys. Its runs go
    /// on in the copy.
    public static void followCopy(
            SqlTransaction transaction, TableDefinition old, TableDefinition copy) {
        for (BatchRun listed : all(transaction))
            if (listed.isWithin(old))
                lock(transaction, listed.name)
                        .filter(run -> run.isWithin(old))
                        .ifPresent(run -> run.movedTo(copy).write(transaction));
    }

    private boolean isWithin(TableDefinition table) {
        return next != null && next.equals(Position.in(table, next.from));
    }

    private BatchRun movedTo(TableDefinition copy) {
        Bytes from = Objects.requireNonNull(next).from;
        Bytes key = from.slice(StorageKeys.PREFIX_BYTES, from.length());
        Position same = Position.in(copy, StorageKeys.prefix(copy.storage().id()).concat(key));
        return new BatchRun(name, id, request, same, totals);
    }

    private static Bytes keyOf(String name) {
        return StorageKeys.BATCH_RUNS.concat(Bytes.utf8(name));
    }

    Bytes encode() {
        WireWriter out = new WireWriter().text(name).i64(id);
        out.text(request.owner.role).i64(request.owner.named.value()).i32(request.owner.renames);
        out.i32(request.tableOid).bool(request.deletes).text(request.text);
        out.i64(request.textHash).i64(request.fingerprint).bool(next != null);
        if (next != null)
            out.i32(next.tableOid).i32(next.storageId).bool(next.isOrdered).bytes(next.from);
        out.varint(totals.batches).varint(totals.readRows).varint(totals.changedRows);
        return out.i64(totals.startMicros).i64(totals.lastMicros).take();
    }

    /// Ignores bytes at the end, where a later format may add to it.
    static BatchRun decode(Bytes row) {
        var in = new WireReader(row);
        return new BatchRun(
                in.text(),
                in.i64(),
                new Request(
                        new Owner(in.text(), new HybridTime(in.i64()), in.i32()),
                        in.i32(),
                        in.bool(),
                        in.text(),
                        in.i64(),
                        in.i64()),
                in.bool() ? new Position(in.i32(), in.i32(), in.bool(), in.bytes()) : null,
                new Totals(in.varint(), in.varint(), in.varint(), in.i64(), in.i64()));
    }
}
