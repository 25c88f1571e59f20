package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.plan.ComputedIndex;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Index;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.RowVersions;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Tids;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts between the keys of a table's rows and their [`ctid`][Tids]. A row keeps its
/// **location** for as long as it keeps its primary key. The `ctid` that users see adds a hash of
/// its `xmin` and its values.
public record RowLocations(StoredTable table) {
    /// Lets the planner find a row by its `ctid` as by a unique key.
    static final ComputedIndex INDEX =
            new ComputedIndex(
                    new Index(
                            "row location",
                            List.of(new Index.Part(-1, false, false)),
                            false,
                            true,
                            false),
                    List.of(
                            new SlotValue(
                                    0,
                                    SqlType.TID,
                                    null,
                                    Column.CTID.name(),
                                    SqlException.NO_POSITION)),
                    Constant.TRUE);

    /// Such a key is the number of its row.
    private boolean hasIntegerKey() {
        List<Index.Part> parts = table.indexes().getFirst().parts();
        return parts.size() == 1
                && table.columns().get(parts.getFirst().column()).type().isInteger();
    }

    private int prefixBytes() {
        return table.definition().storage().isKeyValueTable() ? 0 : StorageKeys.PREFIX_BYTES;
    }

    Bytes ofKey(@Nullable Object[] primaryKey) {
        if (primaryKey[0] instanceof Long number && Tids.fits(number) && hasIntegerKey())
            return Tids.ofNumber(number);
        Bytes key = table.format().key(primaryKey);
        return Tids.ofKey(key.slice(prefixBytes(), key.length()));
    }

    public Bytes of(@Nullable Object[] row) {
        return ofKey(
                table.indexes().getFirst().parts().stream()
                        .map(part -> row[part.column()])
                        .toArray());
    }

    /// Columns count by name, because partitions may have them in another order.
    Bytes withVersion(Bytes location, @Nullable Object[] row) {
        if (!table.hasVersionedTids()) return location;
        long hash = 0;
        List<TableColumn> columns = table.definition().columns();
        if (table.hasRowVersions() && row[columns.size()] instanceof Long xmin)
            hash = RowVersions.of(xmin, 0);
        for (int i = 0; i < columns.size() && table.sharesAllColumns(); i++) {
            if (row[i] == null) continue;
            var out = new WireWriter().raw(Bytes.utf8(columns.get(i).name()));
            writeForHash(out, columns.get(i).type(), Objects.requireNonNull(row[i]));
            hash += Tids.hash(out.take());
        }
        return Tids.withVersion(location, (int) hash);
    }

    /// A long value counts by its checksum, which is known without its chunks.
    private static void writeForHash(WireWriter out, SqlType type, Object value) {
        if (value instanceof LargeValue large && large.length() > ChunkedValue.MAX_CHUNK_BYTES) {
            out.i32(large.checksum());
            return;
        }
        Bytes content = ValueEncoding.encode(type, Objects.requireNonNull(LargeValue.load(value)));
        if (content.length() > ChunkedValue.MAX_CHUNK_BYTES)
            out.i32(ChunkedValue.checksumOf(content));
        else out.varint(content.length() + 1L).raw(content);
    }

    /// Whether the row at the location of `tid` is still the one that it names.
    boolean isCurrent(Bytes tid, @Nullable Object[] row) {
        Bytes location = Tids.location(tid);
        return location.equals(tid) || withVersion(location, row).equals(tid);
    }

    /// Like [#keyOf], for a value that a user gave. Throws if only PostgreSQL or another session
    /// could find its row.
    Bytes keyToLookUp(Bytes ctid) {
        if (Tids.isPlace(ctid) && table.hasVersionedTids() && !hasIntegerKey())
            throw Tids.noSuchPlace();
        return keyOf(Tids.requireKnown(ctid));
    }

    /// Empty if no row can have this `ctid`.
    public Bytes keyOf(Bytes ctid) {
        Bytes tid = Tids.location(ctid);
        if (!Tids.isNumber(tid))
            return prefixBytes() == 0 ? Tids.key(tid) : table.rowKey(Tids.key(tid));
        return hasIntegerKey() && Tids.fits(Tids.number(tid))
                ? table.format().key(new Object[] {Tids.number(tid)})
                : Bytes.EMPTY;
    }
}
