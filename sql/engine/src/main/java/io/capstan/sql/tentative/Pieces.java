package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import java.util.List;

/// A value that may be too long for one row. Its rows have its key and their number.
record Pieces(KvTransaction transaction, String keyspace, Bytes key) {
    private static final int PIECE_BYTES = 256 << 10;

    Bytes firstKey() {
        return key.concat(StorageKeys.prefix(0));
    }

    /// Whether this first piece is surely the only one.
    static boolean isWhole(Bytes piece) {
        return piece.length() < PIECE_BYTES;
    }

    void write(Bytes value) {
        for (int from = 0; from < value.length(); from += PIECE_BYTES)
            transaction.put(
                    keyspace,
                    key.concat(StorageKeys.prefix(from / PIECE_BYTES)),
                    value.slice(from, Math.min(value.length(), from + PIECE_BYTES)));
    }

    /// Empty if there is none.
    Bytes read() {
        return join(rows());
    }

    static Bytes join(List<KvPage.Entry> rows) {
        var whole = new WireWriter();
        rows.forEach(row -> whole.raw(row.value()));
        return whole.take();
    }

    void delete() {
        rows().forEach(row -> transaction.delete(keyspace, row.key()));
    }

    private List<KvPage.Entry> rows() {
        return new KvCursor(
                        transaction::scan, KvScan.ofPrefix(keyspace, key, KvCursor.MAX_PAGE_ROWS))
                .readAll();
    }
}
