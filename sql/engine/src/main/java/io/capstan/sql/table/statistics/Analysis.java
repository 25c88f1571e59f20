package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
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
import io.capstan.sql.table.transaction.StoredStatistics;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The result of reading all rows of a table once.
///
/// @param includes the changes that this node had counted before the first row was read
record Analysis(
        TableDefinition table, TableStatistics statistics, Changes includes, int sampledRows) {
    /// PostgreSQL's default length of the lists of common values and of histograms.
    private static final int MAX_LIST_LENGTH = 100;

    /// The lists of a table with many columns are shorter, so that they fit into one stored row.
    private static final int MAX_LISTED_VALUES = 2000;

    static Analysis of(
            TableDefinition table, ScanSource source, Changes includes, Database database) {
        var sample = new RowSample();
        Bytes prefix = StorageKeys.prefix(table.storage().id());
        List<KeyRange> all = List.of(new KeyRange(prefix, prefix.prefixEnd()));
        var pages =
                new RangeScan(
                        source,
                        new RangeScan.Request(
                                table.storage().keyspace(),
                                all,
                                false,
                                Integer.MAX_VALUE,
                                1,
                                PushdownMode.ON));
        for (boolean more = true; more; ) {
            long startMicros = database.unixMicros();
            RangeScan.Result page = pages.next(() -> ScanProgram.NONE);
            List<KvPage.Entry> entries =
                    page instanceof RangeScan.Entries(var found) ? found : List.of();
            entries.forEach(sample::add);
            more = page != null;
            endBatch(database, startMicros, entries.size());
        }
        List<KvPage.Entry> rows = sample.rows();
        List<ColumnStatistics> columns =
                rows.isEmpty() ? List.of() : columns(table, rows, sample.tableRows(), database);
        return new Analysis(
                table,
                new TableStatistics(
                        sample.tableRows(), Math.max(1, database.unixMicros()), columns),
                includes,
                rows.size());
    }

    /// One column at a time, so that only its values are decoded.
    private static List<ColumnStatistics> columns(
            TableDefinition table, List<KvPage.Entry> rows, long tableRows, Database database) {
        RowFormat format = new StoredTable("", table).format();
        List<ColumnStatistics> columns = new ArrayList<>();
        for (TableColumn column : table.columns()) {
            long startMicros = database.unixMicros();
            int position = columns.size();
            var wanted = new BitSet();
            wanted.set(position);
            var analysis = new ColumnAnalysis(column);
            for (KvPage.Entry row : rows)
                analysis.add(
                        format.decode(row.key(), row.value(), wanted, (large, _) -> large)[
                                position]);
            int listLength = Math.min(MAX_LIST_LENGTH, MAX_LISTED_VALUES / table.columns().size());
            columns.add(analysis.finish(tableRows, listLength));
            endBatch(database, startMicros, 0);
        }
        return columns;
    }

    private static void endBatch(Database database, long startMicros, int rows) {
        database.waitLimit().check();
        database.waitLimit().batchEnded(database.unixMicros() - startMicros, rows);
    }

    /// Stores it for all nodes, unless the table has lost these rows meanwhile.
    void publish(boolean automatic, Database database, CachedStatistics cached) {
        new StoredStatistics(database)
                .update(
                        table,
                        old -> StatisticsSummary.decode(old).after(this, automatic).encode(),
                        ColumnStatisticsCodec.encode(statistics.columns()))
                .ifPresent(summary ->
                        cached.stored(
                                StatisticsSummary.decode(summary), statistics.columns(), includes));
    }
}
