package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Walks backwards over the versions in a [HeapStore], with one cursor for each row.
final class BackwardCursor implements KvStore.Cursor {
    private final Iterator<Bytes> rows;
    private final Bytes from;
    private final Bytes until;
    private final BiFunction<Bytes, Bytes, KvStore.Cursor> openRow;
    private KvStore.@Nullable Cursor versions;

    /// `rows`: the store keys without times, descending from `until`.
    BackwardCursor(
            Iterator<Bytes> rows,
            Bytes from,
            Bytes until,
            BiFunction<Bytes, Bytes, KvStore.Cursor> openRow) {
        this.rows = rows;
        this.from = from;
        this.until = until;
        this.openRow = openRow;
    }

    @Override
    public boolean next() {
        while (versions == null || !versions.next()) {
            if (!rows.hasNext()) return false;
            Bytes row = rows.next();
            Bytes end = row.prefixEnd();
            if (end.compareTo(from) <= 0) return false;
            versions =
                    openRow.apply(
                            row.compareTo(from) < 0 ? from : row,
                            end.compareTo(until) < 0 ? end : until);
        }
        return true;
    }

    @Override
    public Bytes key() {
        return Objects.requireNonNull(versions).key();
    }

    @Override
    public Bytes value() {
        return Objects.requireNonNull(versions).value();
    }

    @Override
    public void close() {}
}
