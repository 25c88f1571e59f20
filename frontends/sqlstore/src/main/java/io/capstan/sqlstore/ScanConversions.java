package io.capstan.sqlstore;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Converts scans and their pages between the engine's form and the client's.
final class ScanConversions {
    private ScanConversions() {}

    static int limit(KvScan scan) {
        return Math.min(scan.limit(), Query.MAX_ROWS);
    }

    static Bytes start(KvScan scan) {
        return Objects.requireNonNullElse(scan.continuation(), Bytes.EMPTY);
    }

    static KvPage of(KvScan scan, List<Row> rows, Bytes more) {
        boolean mayHaveCopies = KeyspaceNames.belongsToSql(scan.keyspace());
        List<KvPage.Entry> entries = new ArrayList<>(rows.size());
        for (Row row : rows)
            if (!(mayHaveCopies && VersionCopy.isCopy(row.key(), row.value())))
                entries.add(new KvPage.Entry(row.key(), row.value()));
        return new KvPage(entries, more.isEmpty() ? null : more);
    }

    static PartRead withoutCopies(String keyspace, PartRead read) {
        if (read.rows().isEmpty() || !KeyspaceNames.belongsToSql(keyspace)) return read;
        List<Row> rows =
                read.rows().stream()
                        .filter(row -> !VersionCopy.isCopy(row.key(), row.value()))
                        .toList();
        return read.withRows(rows);
    }

    /// The keys of an index start with its id, which is as long as that of its table.
    static ReadExtra.RelatedRows related(List<Bytes> keys, Bytes entry, Bytes rowPrefix) {
        return new ReadExtra.RelatedRows(
                keys, entry.slice(0, Math.min(entry.length(), rowPrefix.length())), rowPrefix);
    }
}
