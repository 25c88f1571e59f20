package io.capstan.server.history;

import java.util.DoubleSummaryStatistics;
import java.util.Locale;

/// The figures of a [Sample]. Their order is stored, so add new ones at the end. Counts are per
/// second, and shares go from 0 to 1.
public enum Series {
    REQUESTS(Summary.MEAN),
    FAILED_REQUESTS(Summary.MEAN),
    MEDIAN_MILLIS(Summary.MEAN),
    P99_MILLIS(Summary.MAX),
    STATEMENTS(Summary.MEAN),
    FAILED_STATEMENTS(Summary.MEAN),
    STATEMENT_MILLIS(Summary.MEAN),
    PROCESSOR_SHARE(Summary.MEAN),
    CORES(Summary.MAX),
    HEAP_BYTES(Summary.MAX),
    HEAP_LIMIT_BYTES(Summary.MAX),
    RESIDENT_BYTES(Summary.MAX),
    GC_SHARE(Summary.MAX),
    DISK_USED_SHARE(Summary.MAX),
    DISK_BYTES(Summary.MAX),
    DATA_BYTES(Summary.MAX),
    SYNC_MILLIS(Summary.MAX),
    CONNECTIONS(Summary.MAX),
    LEADERS(Summary.MEAN),
    WITHOUT_LEADER(Summary.MAX),
    UNHEARD_NODES(Summary.MAX),
    UPTIME_SECONDS(Summary.MAX),
    SINK_LAG_SECONDS(Summary.MAX),
    BACKUP_AGE_SECONDS(Summary.MAX),
    MACHINE_LOAD(Summary.MEAN);

    /// How several samples become one point. A mean would hide a short incident.
    private enum Summary {
        MEAN,
        MAX
    }

    private final Summary summary;

    Series(Summary summary) {
        this.summary = summary;
    }

    double summarize(DoubleSummaryStatistics values) {
        return summary == Summary.MAX ? values.getMax() : values.getAverage();
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
