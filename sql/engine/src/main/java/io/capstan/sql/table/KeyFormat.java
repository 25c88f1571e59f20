package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of one index: its storage id, then the value of each part, encoded so that the order of
/// the bytes is the order of the index.
public record KeyFormat(int storageId, List<IndexDefinition.Part> parts, List<SqlType> types) {
    private static final int USUAL_KEY_BYTES = 32;

    /// The keys from `from` (inclusive) to `to` (exclusive; empty means no bound).
    public record Span(Bytes from, Bytes to) {
        public static Span ofPrefix(Bytes prefix) {
            return new Span(prefix, prefix.prefixEnd());
        }

        /// The first page. Bounds that are longer than any key are widened.
        public KvScan scan(TableDefinition table, int expectedRows) {
            return KvScan.widened(
                    table.storage().keyspace().name(),
                    from,
                    to,
                    Math.clamp(expectedRows, 1, KvCursor.MAX_PAGE_ROWS));
        }
    }

    public KeyFormat {
        types = new ArrayList<>(types);
        for (int i = 0; i < types.size(); i++) types.set(i, parts.get(i).keyType(types.get(i)));
    }

    /// The format of an index on plain columns.
    public static KeyFormat of(TableDefinition table, IndexDefinition index) {
        List<SqlType> types =
                index.columns().stream().map(number -> table.column(number).type()).toList();
        return new KeyFormat(
                index.isPrimary() ? table.storage().id() : index.storageId(), index.parts(), types);
    }

    /// The key for these values, or the prefix of such keys if there are fewer values than parts.
    public Bytes key(@Nullable Object[] values) {
        return ShortenedKeys.shorten(wholeKey(values));
    }

    public Bytes wholeKey(@Nullable Object[] values) {
        WireWriter out = new WireWriter(USUAL_KEY_BYTES).i32(storageId);
        for (int i = 0; i < values.length; i++) write(out, i, values[i]);
        return out.take();
    }

    Span span(IndexRange range) {
        Bytes prefix = wholeKey(range.prefix().toArray());
        if (range.lower() == null && range.upper() == null && !range.skipsNulls())
            return Span.ofPrefix(prefix);
        int part = range.prefix().size();
        boolean descending = parts.get(part).descending();
        IndexRange.Bound first = descending ? range.upper() : range.lower();
        IndexRange.Bound last = descending ? range.lower() : range.upper();
        Span all = range.skipsNulls() ? withoutNulls(prefix, part) : Span.ofPrefix(prefix);
        return new Span(
                first == null
                        ? all.from()
                        : boundary(prefix, part, first.value(), !first.inclusive()),
                last == null ? all.to() : boundary(prefix, part, last.value(), last.inclusive()));
    }

    private Span withoutNulls(Bytes prefix, int part) {
        return parts.get(part).nullsFirst()
                ? new Span(boundary(prefix, part, null, true), prefix.prefixEnd())
                : new Span(prefix, boundary(prefix, part, null, false));
    }

    /// The point before or after all keys that continue with this value.
    private Bytes boundary(Bytes prefix, int part, @Nullable Object value, boolean after) {
        WireWriter out = new WireWriter(USUAL_KEY_BYTES).raw(prefix);
        write(out, part, value);
        return after ? out.take().prefixEnd() : out.take();
    }

    private void write(WireWriter out, int part, @Nullable Object value) {
        KeyEncoding.write(
                out,
                types.get(part),
                LargeValue.load(value),
                parts.get(part).descending(),
                parts.get(part).nullsFirst());
    }
}
