package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that tune PostgreSQL's planner or the order of its pages.
public sealed interface TuningDdl extends Ddl.Open {
    /// CLUSTER. Without a table it means all that have been clustered.
    record Cluster(@Nullable QualifiedName table, @Nullable String index) implements TuningDdl {
        @Override
        public String command() {
            return "CLUSTER";
        }
    }

    /// CREATE STATISTICS.
    record CreateStatistics(
            QualifiedName name,
            boolean ifNotExists,
            List<String> kinds,
            List<SourceExpr> keys,
            List<FromItem> from)
            implements TuningDdl {
        @Override
        public String command() {
            return "CREATE STATISTICS";
        }
    }

    /// `ALTER STATISTICS name SET STATISTICS target`.
    record SetStatisticsTarget(ObjectName name, long target) implements TuningDdl {
        @Override
        public String command() {
            return "ALTER STATISTICS";
        }
    }
}
