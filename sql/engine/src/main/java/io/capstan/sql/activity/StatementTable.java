package io.capstan.sql.activity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The totals of one node's statements, for one thread at a time.
public final class StatementTable {
    /// For one more, the twentieth that was used least is removed.
    public static final int MAX_STATEMENTS = 5_000;

    private static final int EVICTED_AT_ONCE = MAX_STATEMENTS / 20;

    /// Each eviction makes earlier calls count less, so that new statements can stay.
    private static final double USAGE_DECAY = 0.9;

    private static final class Entry {
        StatementTotals totals;
        double usage = 1;

        Entry(StatementTotals totals) {
            this.totals = totals;
        }
    }

    private final Map<StatementKey, Entry> entries = new LinkedHashMap<>();
    private long evictions;
    private long resetMicros;

    public StatementTable(long startMicros) {
        resetMicros = startMicros;
    }

    /// Returns false, without an effect, if the statement is new.
    public boolean addIfKnown(StatementRun run) {
        Entry entry = entries.get(run.key());
        if (entry == null) return false;
        entry.totals =
                entry.totals.plus(
                        StatementTotals.ofOneRun(run.key(), "", run.micros(), run.rows()));
        entry.usage++;
        return true;
    }

    public void add(StatementRun run, String query) {
        if (addIfKnown(run)) return;
        if (entries.size() == MAX_STATEMENTS) evict();
        entries.put(
                run.key(),
                new Entry(StatementTotals.ofOneRun(run.key(), query, run.micros(), run.rows())));
    }

    private void evict() {
        List<Entry> byUsage = new ArrayList<>(entries.values());
        byUsage.sort(Comparator.comparingDouble(entry -> entry.usage));
        for (Entry entry : byUsage.subList(0, EVICTED_AT_ONCE)) entries.remove(entry.totals.key());
        for (Entry entry : byUsage) entry.usage *= USAGE_DECAY;
        evictions++;
    }

    public StatementReport report() {
        return new StatementReport(
                entries.values().stream().map(entry -> entry.totals).toList(),
                evictions,
                resetMicros);
    }

    public void reset(StatementKey pattern, long unixMicros) {
        entries.keySet().removeIf(pattern::matches);
        if (!pattern.equals(new StatementKey("", "", 0))) return;
        evictions = 0;
        resetMicros = unixMicros;
    }
}
