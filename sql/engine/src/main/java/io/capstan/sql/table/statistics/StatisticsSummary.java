package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The small stored row of a table's statistics. Its bytes are stored: only add to their end.
///
/// @param storageId that of the rows that were analyzed; TRUNCATE and rewrites change it
/// @param columnsHash of the numbers and types of the columns that were analyzed
/// @param changedRows those that nodes have reported since
public record StatisticsSummary(
        int storageId,
        int columnsHash,
        long rows,
        long changedRows,
        long addedRows,
        Runs manual,
        Runs automatic) {
    /// Of a table that was never analyzed.
    public static final StatisticsSummary NONE =
            new StatisticsSummary(-1, 0, 0, 0, 0, new Runs(0, 0), new Runs(0, 0));

    /// How often a table was analyzed in one way, and when last.
    public record Runs(long count, long lastUnixMicros) {}

    public boolean countsRowsOf(TableDefinition table) {
        return storageId == table.storage().id();
    }

    boolean hasColumnsOf(TableDefinition table) {
        return columnsHash == columnsHash(table);
    }

    long analyzedMicros() {
        return Math.max(manual.lastUnixMicros(), automatic.lastUnixMicros());
    }

    StatisticsSummary plus(Changes more) {
        return new StatisticsSummary(
                storageId,
                columnsHash,
                rows,
                changedRows + more.changedRows(),
                addedRows + more.addedRows(),
                manual,
                automatic);
    }

    /// The time of an analysis identifies it, so it grows even if clocks differ.
    StatisticsSummary after(Analysis analysis) {
        boolean isAutomatic = analysis.automatic();
        var runs =
                new Runs(
                        (isAutomatic ? automatic : manual).count() + 1,
                        Math.max(analyzedMicros() + 1, analysis.statistics().analyzedMicros()));
        return new StatisticsSummary(
                analysis.table().storage().id(),
                columnsHash(analysis.table()),
                analysis.statistics().rows(),
                0,
                0,
                isAutomatic ? manual : runs,
                isAutomatic ? runs : automatic);
    }

    private static int columnsHash(TableDefinition table) {
        int hash = 0;
        for (TableColumn column : table.columns())
            hash = 31 * (31 * hash + column.number()) + column.type().oid();
        return hash;
    }

    Bytes encode() {
        WireWriter out = new WireWriter().i32(storageId).i32(columnsHash);
        out.varint(rows).varint(changedRows).i64(addedRows);
        for (Runs runs : List.of(manual, automatic))
            out.varint(runs.count()).i64(runs.lastUnixMicros());
        return out.take();
    }

    /// A damaged row counts as none, so that the next analysis replaces it.
    static StatisticsSummary decode(@Nullable Bytes row) {
        if (row == null) return NONE;
        var in = new WireReader(row);
        try {
            return new StatisticsSummary(
                    in.i32(),
                    in.i32(),
                    in.varint(),
                    in.varint(),
                    in.i64(),
                    new Runs(in.varint(), in.i64()),
                    new Runs(in.varint(), in.i64()));
        } catch (MalformedDataException _) {
            return NONE;
        }
    }
}
