package io.capstan.sql.activity;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The totals of the statements of one node, or of several.
///
/// @param evictions how often rarely used statements were removed to make room
/// @param resetMicros when all totals last began anew
public record StatementReport(List<StatementTotals> statements, long evictions, long resetMicros) {
    public StatementReport plus(StatementReport other) {
        Map<StatementKey, StatementTotals> merged = new LinkedHashMap<>();
        for (StatementTotals totals : statements) merged.put(totals.key(), totals);
        for (StatementTotals totals : other.statements)
            merged.merge(totals.key(), totals, StatementTotals::plus);
        return new StatementReport(
                List.copyOf(merged.values()),
                evictions + other.evictions,
                Math.max(resetMicros, other.resetMicros));
    }
}
