package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.type.RowVersions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives a session's transactions their `txid_current()` and the `xmin` of their rows.
///
/// Invariant: the `xmin` is the lower half of the number, as in PostgreSQL. History triggers
/// compare the two.
///
/// A number costs a commit, so a transaction gets one only when it asks. If it has written rows by
/// then, the counter skips to the next number that ends in their `xmin`. That uses up two billion
/// numbers. So the node remembers the table of the first write, and whoever begins with it takes
/// the number first.
public final class TransactionIds {
    /// The tables with which transactions of this node have begun that then asked for their
    /// numbers. An update can be lost in a race, which costs one more skip.
    static final class Askers {
        private static final long MEMORY_MICROS = Duration.ofHours(1).toNanos() / 1000;

        /// Beyond these, the one that was noted first is forgotten.
        private static final int MAX_TABLES = 10_000;

        private record Table(String database, int oid) {}

        private volatile Map<Table, Long> untilMicros = new LinkedHashMap<>();

        private long leftMicros(Database database, int oid) {
            return untilMicros.isEmpty()
                    ? 0
                    : untilMicros.getOrDefault(new Table(database.name(), oid), 0L)
                            - database.unixMicros();
        }

        private void note(Database database, int oid) {
            if (leftMicros(database, oid) > MEMORY_MICROS / 2) return;
            var changed = new LinkedHashMap<>(untilMicros);
            changed.putLast(new Table(database.name(), oid), database.unixMicros() + MEMORY_MICROS);
            if (changed.size() > MAX_TABLES) changed.pollFirstEntry();
            untilMicros = changed;
        }
    }

    private final Database database;

    private final long sessionBits;
    private long writingTransactions;
    private @Nullable Long number;
    private @Nullable Long rowVersion;

    /// 0 unless the transaction wrote before it asked.
    private int firstTableOid;

    public TransactionIds(Database database, long sessionBits) {
        this.database = database;

        this.sessionBits = sessionBits;
    }

    public @Nullable Long numberIfAssigned() {
        return number;
    }

    /// Larger than all that were given out before.
    public long number() {
        if (firstTableOid != 0) database.nodeCache().askers.note(database, firstTableOid);
        if (number == null) number = takeNumber();
        return number;
    }

    /// For a row of this table. Null until the cluster can store it.
    public @Nullable Long rowVersionFor(int tableOid) {
        if (rowVersion != null || !database.store().isKnownToAllow(Feature.ROW_VERSIONS))
            return rowVersion;
        if (number == null) {
            if (database.nodeCache().askers.leftMicros(database, tableOid) > 0
                    && !database.isCutOff()) number = takeNumber();
            firstTableOid = tableOid;
        }
        rowVersion =
                number != null
                        ? RowVersions.ofNumber(number)
                        : RowVersions.of(sessionBits, ++writingTransactions);
        return rowVersion;
    }

    /// 0 if it has none yet.
    public long rowVersion() {
        return rowVersion == null ? 0 : rowVersion;
    }

    /// The reverse of [#rowVersion], for a replay.
    public void useRowVersion(long recorded) {
        rowVersion = recorded == 0 ? null : recorded;
    }

    /// Whether the transaction has written rows with this `xmin`.
    public boolean isOwn(@Nullable Object version) {
        return version != null && version.equals(rowVersion);
    }

    public void endTransaction() {
        number = null;
        rowVersion = null;
        firstTableOid = 0;
    }

    private long takeNumber() {
        database.waitLimit().requireThread();
        database.store().require(Feature.SQL_OBJECTS, "the number of a transaction");
        Long version = rowVersion;
        long nowMicros = database.unixMicros();
        Function<@Nullable Bytes, Bytes> advance =
                row -> {
                    long next = RowVersions.nextNumber(row == null ? 0 : row.longAt(0), nowMicros);
                    return Bytes.ofLong(
                            version == null ? next : RowVersions.numberAbove(next - 1, version));
                };
        return advance.apply(
                        database.getAndUpdate(
                                StorageKeys.TRANSACTION_NUMBER, stored -> advance.apply(stored)))
                .longAt(0);
    }
}
