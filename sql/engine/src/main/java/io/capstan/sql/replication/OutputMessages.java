package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Encodes the messages of `pgoutput` about one table. PostgreSQL's manual has their formats under
/// "Logical Replication Message Formats".
final class OutputMessages {
    /// An option of a truncation.
    private static final int RESTART_IDENTITY = 2;

    private final StreamedTable table;
    private final List<TableColumn> columns;
    private final boolean isBinary;

    /// What tells a reader the table's columns, and before that their types.
    final List<Bytes> description = new ArrayList<>();

    OutputMessages(StreamedTable table, Set<Integer> hiddenColumns, boolean isBinary) {
        this.table = table;
        this.isBinary = isBinary;
        columns =
                table.published.columns().stream()
                        .filter(column -> !hiddenColumns.contains(column.number()))
                        .toList();
        for (TableColumn column : columns)
            if (column.type().unsignedOid() >= SqlCatalog.FIRST_USER_OID)
                description.add(type(column.type()));
        description.add(relation());
    }

    /// No two transactions within 49 days have the same id.
    static int transactionId(long unixMillis) {
        return (int) (3 + unixMillis % ((1L << Integer.SIZE) - 3));
    }

    static Bytes begin(long unixMillis) {
        return new WireWriter()
                .u8('B')
                .i64(LogPosition.commit(unixMillis))
                .i64(timestamp(unixMillis))
                .i32(transactionId(unixMillis))
                .take();
    }

    static Bytes commit(long unixMillis) {
        return new WireWriter()
                .u8('C')
                .u8(0)
                .i64(LogPosition.commit(unixMillis))
                .i64(LogPosition.end(unixMillis))
                .i64(timestamp(unixMillis))
                .take();
    }

    private static long timestamp(long unixMillis) {
        return DateTimes.fromUnixMicros(unixMillis * 1_000);
    }

    static Bytes truncate(Collection<Integer> tableOids, boolean restartsIdentity) {
        var out =
                new WireWriter()
                        .u8('T')
                        .i32(tableOids.size())
                        .u8(restartsIdentity ? RESTART_IDENTITY : 0);
        tableOids.forEach(out::i32);
        return out.take();
    }

    /// A domain has the name of its base type.
    private Bytes type(SqlType type) {
        SqlType base = type.base();
        int schemaOid =
                table.catalog
                        .wholeOf(base.scalar().oid())
                        .map(entry -> entry instanceof TypeDefinition own ? own.schemaOid() : 0)
                        .orElse(0);
        var out = new WireWriter().u8('Y').i32(type.oid());
        text(out, schemaOid == 0 ? "" : table.catalog.schema(schemaOid).name());
        return text(out, base.name()).take();
    }

    private Bytes relation() {
        var out = new WireWriter().u8('R').i32(table.shown().oid());
        text(out, table.catalog.schema(table.shown().schemaOid()).name());
        text(out, table.shown().name())
                .u8(table.identity.kind())
                .lowBytes(columns.size(), Short.BYTES);
        for (TableColumn column : columns)
            text(out.bool(identifies(column)), column.name())
                    .i32(column.type().oid())
                    .i32(column.type().typmod());
        return out.take();
    }

    private static WireWriter text(WireWriter out, String text) {
        return out.raw(Bytes.utf8(text)).u8(0);
    }

    private boolean identifies(TableColumn column) {
        return table.identity.columns().contains(column.number());
    }

    Bytes insert(@Nullable Object[] row) {
        return tuple(header('I').u8('N'), row, false).take();
    }

    /// It has the old key only if that has changed, and the whole old row with `REPLICA IDENTITY
    /// FULL`.
    Bytes update(@Nullable Object[] before, @Nullable Object[] after) {
        WireWriter out = header('U');
        Bytes old = oldRow(before);
        if (table.identity.isFull() || !old.equals(oldRow(after))) out.raw(old);
        return tuple(out.u8('N'), after, false).take();
    }

    Bytes delete(@Nullable Object[] row) {
        return header('D').raw(oldRow(row)).take();
    }

    private WireWriter header(char kind) {
        return new WireWriter().u8(kind).i32(table.shown().oid());
    }

    private Bytes oldRow(@Nullable Object[] row) {
        return tuple(new WireWriter().u8(table.identity.isFull() ? 'O' : 'K'), row, true).take();
    }

    private WireWriter tuple(WireWriter out, @Nullable Object[] row, boolean onlyIdentity) {
        out.lowBytes(columns.size(), Short.BYTES);
        for (TableColumn column : columns) {
            Object value = row[table.shown().position(column.number())];
            if (value == null || (onlyIdentity && !identifies(column))) {
                out.u8('n');
                continue;
            }
            Bytes printed = table.print(column, value, isBinary);
            out.u8(isBinary ? 'b' : 't').i32(printed.length()).raw(printed);
        }
        return out;
    }
}
