package io.capstan.client.transaction;

import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.TransactionLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Splits reads and writes into parts that each fit into one request and one log entry.
final class PartSplitter {
    private final int maxRows;
    private final List<List<CommitRequest.TablePart>> parts = new ArrayList<>();
    private final Map<TableId, ReadWriteSet.Builder> open = new LinkedHashMap<>();
    private long rows;
    private long bytes;

    private PartSplitter(int maxRows) {
        this.maxRows = maxRows;
    }

    /// Writes come first, so that a written shard decides.
    static List<List<CommitRequest.TablePart>> split(
            List<CommitRequest.TablePart> tables, int maxRows) {
        if (tables.size() == 1 && fitsOnePart(tables.getFirst().rows(), maxRows))
            return List.of(tables);
        PartSplitter splitter = new PartSplitter(maxRows);
        for (CommitRequest.TablePart each : tables)
            for (Mutation write : each.rows().writes())
                splitter.partFor(each.table(), 1, ReadWriteSet.bytes(write)).add(write);
        for (CommitRequest.TablePart each : tables) {
            each.rows()
                    .divideKeyReads(read -> splitter.partFor(each.table(), 1, read.key().length()));
            for (PageRead page : each.rows().pageReads())
                splitter.partFor(
                                each.table(),
                                Math.max(1, page.examinedRows()),
                                ReadWriteSet.bytes(page))
                        .add(page);
        }
        splitter.closePart();
        return splitter.parts;
    }

    private static boolean fitsOnePart(ReadWriteSet set, int maxRows) {
        return set.rows() > 0
                && set.rows() + set.pageReads().size() <= maxRows
                && set.bytes() <= TransactionLimits.MAX_PART_BYTES;
    }

    private ReadWriteSet.Builder partFor(TableId table, int moreRows, int moreBytes) {
        if (rows + moreRows > maxRows || bytes + moreBytes > TransactionLimits.MAX_PART_BYTES)
            closePart();
        rows += moreRows;
        bytes += moreBytes;
        return open.computeIfAbsent(table, unused -> new ReadWriteSet.Builder());
    }

    private void closePart() {
        if (open.isEmpty()) return;
        List<CommitRequest.TablePart> part = new ArrayList<>(open.size());
        open.forEach(
                (table, builder) -> part.add(new CommitRequest.TablePart(table, builder.build())));
        parts.add(part);
        open.clear();
        rows = 0;
        bytes = 0;
    }
}
