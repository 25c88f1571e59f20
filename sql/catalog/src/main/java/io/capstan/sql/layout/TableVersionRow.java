package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row that writers of a table expect when they commit. It holds the table's version. A fence
/// is a longer value that starts with the version.
///
/// A table has two places for it. A step of an online change writes the version plus one to the
/// other place, and leaves the **predecessor** where it is, so that open writers can still commit.
/// Every other change, and every fence, removes the predecessor. The place follows from the
/// definition: it is the second if an odd number of indexes is `READY`.
public final class TableVersionRow {

    private static final Bytes SECOND_PLACE = Bytes.wrap(new byte[] {1});
    private static final int MODE_OFFSET = Long.BYTES + Integer.BYTES + Long.BYTES;

    /// A fence stores a position in this list.
    private static final List<TableLockMode> FENCE_MODES =
            List.of(
                    TableLockMode.SHARE,
                    TableLockMode.SHARE_ROW_EXCLUSIVE,
                    TableLockMode.EXCLUSIVE);

    private final int tableOid;
    private final String keyspace;
    private final long version;
    private final boolean isInSecondPlace;

    // Encoded at their first use. Threads that race for them get equal values.
    private @Nullable Bytes key;
    private @Nullable Bytes encodedVersion;

    private TableVersionRow(int tableOid, String keyspace, long version, boolean isInSecondPlace) {
        this.tableOid = tableOid;
        this.keyspace = keyspace;
        this.version = version;
        this.isInSecondPlace = isInSecondPlace;
    }

    public static TableVersionRow of(TableDefinition table) {
        boolean isOdd = false;
        for (IndexDefinition index : table.allIndexes())
            isOdd ^= index.state() == IndexDefinition.State.READY;
        return new TableVersionRow(
                table.oid(), table.storage().keyspace().name(), table.version(), isOdd);
    }

    /// Without isolation there is no commit to check, and key-value tables have no definition.
    public static boolean existsFor(TableDefinition table) {
        TableStorage storage = table.storage();
        return storage.hasSnapshots() && !storage.isKeyValueTable();
    }

    public int tableOid() {
        return tableOid;
    }

    public String keyspace() {
        return keyspace;
    }

    public long version() {
        return version;
    }

    /// Also true for the predecessor: the rows are the same, and the commit decides.
    public boolean isCurrentIn(SqlCatalog catalog) {
        return catalog.entry(tableOid).orElse(null) instanceof TableDefinition table
                && (table.version() == version || of(table).predecessor().equals(this));
    }

    public TableVersionRow predecessor() {
        return new TableVersionRow(tableOid, keyspace, version - 1, !isInSecondPlace);
    }

    public boolean hasPredecessor(KvTransaction transaction) {
        return predecessor().hasVersion(predecessor().read(transaction));
    }

    /// Keeps the writers of the predecessor from committing. Returns false if the other place has a
    /// later version instead.
    public boolean retirePredecessor(KvTransaction transaction) {
        Bytes found = predecessor().lock(transaction, KvTransaction.LockMode.SHARED);
        if (predecessor().hasVersion(found)) predecessor().delete(transaction);
        return StoredCatalog.version(found) < version;
    }

    /// Makes this the only version whose writers can commit.
    public void replace(KvTransaction transaction) {
        write(transaction);
        predecessor().delete(transaction);
    }

    public void expect(KvTransaction transaction) {
        Bytes value = encodedVersion;
        if (value == null) {
            value = Bytes.ofLong(version);
            encodedVersion = value;
        }
        transaction.expect(keyspace, key(), value);
    }

    /// Writes the version, which also removes a fence.
    public void write(KvTransaction transaction) {
        write(transaction, Bytes.ofLong(version));
    }

    public void delete(KvTransaction transaction) {
        transaction.delete(keyspace, key());
    }

    public void write(KvTransaction transaction, Bytes value) {
        transaction.put(keyspace, key(), value);
    }

    public @Nullable Bytes read(KvTransaction transaction) {
        return transaction.get(keyspace, key());
    }

    public @Nullable Bytes lock(KvTransaction transaction, KvTransaction.LockMode mode) {
        return transaction.lock(keyspace, key(), mode);
    }

    /// Whether the value is this version, or a fence on it.
    public boolean hasVersion(@Nullable Bytes value) {
        return StoredCatalog.version(value) == version;
    }

    /// `token` and `serial` tell the fence from all others.
    public Bytes fence(TableLockMode mode, long token, int serial) {
        return new WireWriter()
                .i64(version)
                .i32(serial)
                .i64(token)
                .i32(FENCE_MODES.indexOf(mode))
                .take();
    }

    /// Null if the value is no fence. Nodes without table locks write shorter ones, without a mode.
    public static @Nullable TableLockMode fenceMode(@Nullable Bytes value) {
        if (value == null || value.length() <= Long.BYTES) return null;
        return value.length() > MODE_OFFSET
                ? FENCE_MODES.get(value.intAt(MODE_OFFSET))
                : TableLockMode.EXCLUSIVE;
    }

    public Bytes key() {
        Bytes known = key;
        if (known != null) return known;
        Bytes first = StorageKeys.tableVersion(tableOid);
        known = isInSecondPlace ? first.concat(SECOND_PLACE) : first;
        key = known;
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TableVersionRow row
                && tableOid == row.tableOid
                && version == row.version
                && isInSecondPlace == row.isInSecondPlace
                && keyspace.equals(row.keyspace);
    }

    @Override
    public int hashCode() {
        return tableOid;
    }
}
