package io.capstan.sql.table.statistics;

import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.Database;
import org.jspecify.annotations.Nullable;

/// What a [TableAnalyzer] has found.
///
/// @param includes the changes that this node had counted before the first row was read
/// @param ranges what the next analysis may read instead of all rows
record Analysis(
        TableDefinition table,
        TableStatistics statistics,
        Changes includes,
        boolean automatic,
        int sampledRows,
        @Nullable SampledRanges ranges) {
    /// Stores it for all nodes, unless the table has lost these rows meanwhile.
    void publish(Database database, CachedStatistics cached) {
        new StoredStatistics(database)
                .update(
                        table,
                        old -> StatisticsSummary.decode(old).after(this).encode(),
                        ColumnStatisticsCodec.encode(statistics.columns()))
                .ifPresent(summary -> cached.stored(StatisticsSummary.decode(summary), this));
    }
}
