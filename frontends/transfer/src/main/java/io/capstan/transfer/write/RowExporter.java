package io.capstan.transfer.write;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Writes all rows of a table, and counts them.
///
/// The table is read page by page, each page at the level asked for. The pages are not one
/// snapshot, since a scan cannot name a time.
public final class RowExporter {
    private final Table table;
    private final AtomicLong written = new AtomicLong();
    private long expiring;

    public RowExporter(Table table) {
        this.table = table;
    }

    /// The rows so far; any thread may ask.
    public long written() {
        return written.get();
    }

    /// How many of the written rows expire, which no file format says.
    public long expiring() {
        return expiring;
    }

    /// `receipts` gets the receipt of each page before its rows are written.
    public void run(ReadOptions options, RowWriter rows, Consumer<Receipt> receipts)
            throws IOException {
        boolean hasTtl = table.policy().quorum().filter(its -> !its.ttl().isZero()).isPresent();
        Bytes after = Bytes.EMPTY;
        do {
            Response<CapstanClient.Page> answer =
                    table.withReceipts()
                            .page(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after, options);
            receipts.accept(answer.receipt());
            for (Row row : answer.value().rows()) {
                rows.write(row.key(), row.value());
                written.incrementAndGet();
                if (row.hasOwnExpiry() ? row.expires() : hasTtl) expiring++;
            }
            after = answer.value().more();
        } while (!after.isEmpty());
    }
}
