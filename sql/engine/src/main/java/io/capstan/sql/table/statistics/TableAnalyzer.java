package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.Database;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Makes one [Analysis] of a table, from all its rows or from its [SampledRanges]. Background work
/// rests after each page and each column. Decision 43 has the reasons.
///
/// @param includes the changes that this node had counted before the first row was read
record TableAnalyzer(
        TableDefinition table, Changes includes, boolean automatic, Database database) {
    /// PostgreSQL's default length of the lists of common values and of histograms.
    private static final int MAX_LIST_LENGTH = 100;

    /// The lists of a table with many columns are shorter, so that they fit into one stored row.
    private static final int MAX_LISTED_VALUES = 2000;

    /// Reads only ranges, if the node has some that still stand for the table.
    Analysis readCommitted(CachedStatistics cached) {
        var stored = new StoredStatistics(database);
        ScanSource source = stored.committedRows(table);
        SampledRanges known = cached.ranges();
        if (known == null || !known.end().startsWith(prefix())) return readAll(source);
        StatisticsSummary summary =
                StatisticsSummary.decode(stored.readAtHand(StoredStatistics.Part.SUMMARY, table));
        return readRanges(
                source, known, summary.rows() + summary.addedRows() + includes.addedRows());
    }

    private Analysis readRanges(ScanSource source, SampledRanges known, long countedRows) {
        var extended = new SampledRanges.Builder(known);
        scan(source, keysFrom(known.end()), extended::add);
        SampledRanges ranges = extended.build();
        if (ranges == null) return readAll(source);
        var sample = new RowSample();
        scan(source, KeyRanges.union(ranges.keys()), page -> page.forEach(sample::add));
        if (!ranges.represent(countedRows, sample.seenRows())) return readAll(source);
        List<KvPage.Entry> rows = sample.rows();
        int[] rangeOfRow = rangeNumbers(rows, ranges.keys());
        return describe(rows, row -> rangeOfRow[row], countedRows, ranges);
    }

    private static int[] rangeNumbers(List<KvPage.Entry> rows, List<KeyRange> ranges) {
        int[] numbers = new int[rows.size()];
        for (int row = 0, range = 0; row < numbers.length; row++) {
            while (!ranges.get(range).contains(rows.get(row).key())) range++;
            numbers[row] = range;
        }
        return numbers;
    }

    Analysis readAll(ScanSource source) {
        var pass = new TablePass(table);
        scan(source, keysFrom(prefix()), pass::add);
        return finish(pass);
    }

    Analysis finish(TablePass pass) {
        return describe(pass.sample().rows(), row -> row, pass.sample().seenRows(), pass.ranges());
    }

    private Bytes prefix() {
        return StorageKeys.prefix(table.storage().id());
    }

    private List<KeyRange> keysFrom(Bytes start) {
        return List.of(new KeyRange(start, prefix().prefixEnd()));
    }

    private void scan(ScanSource source, List<KeyRange> keys, Consumer<List<KvPage.Entry>> taker) {
        var request =
                new RangeScan.Request(
                        table.storage().keyspace(),
                        keys,
                        false,
                        Integer.MAX_VALUE,
                        1,
                        PushdownMode.ON);
        var pages = new RangeScan(source, request);
        long startMicros = database.unixMicros();
        while (pages.next(() -> ScanProgram.NONE) instanceof RangeScan.Entries(var page)) {
            taker.accept(page);
            endBatch(startMicros, page.size());
            startMicros = database.unixMicros();
        }
        endBatch(startMicros, 0);
    }

    private Analysis describe(
            List<KvPage.Entry> rows,
            IntUnaryOperator rangeOfRow,
            long tableRows,
            @Nullable SampledRanges ranges) {
        List<ColumnStatistics> columns =
                rows.isEmpty() ? List.of() : columns(rows, rangeOfRow, tableRows);
        var statistics =
                new TableStatistics(tableRows, Math.max(1, database.unixMicros()), columns);
        return new Analysis(table, statistics, includes, automatic, rows.size(), ranges);
    }

    /// One column at a time, so that only its values are decoded.
    private List<ColumnStatistics> columns(
            List<KvPage.Entry> rows, IntUnaryOperator rangeOfRow, long tableRows) {
        RowFormat format = new StoredTable("", table).format();
        List<ColumnStatistics> columns = new ArrayList<>();
        for (TableColumn column : table.columns()) {
            long startMicros = database.unixMicros();
            int position = columns.size();
            var wanted = new BitSet();
            wanted.set(position);
            var analysis = new ColumnAnalysis(column);
            for (int i = 0; i < rows.size(); i++) {
                KvPage.Entry row = rows.get(i);
                @Nullable Object[] values =
                        format.decode(row.key(), row.value(), wanted, (large, _) -> large);
                analysis.add(values[position], rangeOfRow.applyAsInt(i));
            }
            int listLength = Math.min(MAX_LIST_LENGTH, MAX_LISTED_VALUES / table.columns().size());
            ColumnStatistics found = analysis.finish(tableRows, listLength);
            // Statistics are stored beside the catalog, which may lie outside the placement.
            columns.add(table.storage().isPlaced() ? found.withoutValues() : found);
            endBatch(startMicros, 0);
        }
        return columns;
    }

    private void endBatch(long startMicros, int rows) {
        database.waitLimit().check();
        database.waitLimit().batchEnded(database.unixMicros() - startMicros, rows);
    }
}
