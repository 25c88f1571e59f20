package io.capstan.sql.plan;

import io.capstan.sql.execution.BatchedScan;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.InvertedScan;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.NearestScan;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.TableStatistics;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the ways to read the rows of one table that satisfy some conditions.
///
/// A statement that names its rows by whole unique keys gets a lookup at once, without statistics.
final class TablePlanner {
    /// Up to this size, an index that fits a condition is used even if reading everything is
    /// cheaper. The table may grow, and under SERIALIZABLE a wider read means more conflicts.
    private static final long SMALL_TABLE_ROWS = TableStatistics.UNKNOWN.rows();

    /// Reading all of a table that was never analyzed counts as this many rows, since it may be
    /// large.
    private static final double UNKNOWN_SCAN_ROWS = 10 * SMALL_TABLE_ROWS;

    /// In a smaller table, counting by an index saves too little to be worth its place in the
    /// cache.
    private static final long MIN_ROWS_COUNTED_BY_INDEX = 100_000;

    private final Planner planner;
    private final Source.Stored source;
    private final TableColumns table;

    /// The slots that are read after the scan.
    private final BitSet row;

    private final List<Conjunct> conditions;
    private final Goal goal;
    private double rows;
    private int width;

    TablePlanner(Planner planner, Source.Stored source, List<Conjunct> conditions, Goal goal) {
        this.planner = planner;
        this.source = source;
        BitSet filterOnly = planner.slots().readOnlyBy(conditions, source);
        this.table = planner.columnsOf(source, filterOnly);
        this.row = SlotSets.difference(source.slots(), filterOnly);
        this.conditions = conditions;
        this.goal = goal;
    }

    /// All that are worth comparing. Those that only ascend by one of `joinSlots` are among them.
    List<CandidatePlan> candidates(BitSet joinSlots) {
        if (!source.guards().isEmpty())
            return Leakproof.candidates(planner, source, conditions, goal, joinSlots);
        if (source.table().hasDescendants() && source.table() instanceof Hierarchy.Owner owner)
            return new HierarchyPlanner(planner, source, conditions, goal)
                    .candidates(owner.hierarchy());
        if (planner.isReadInBatches(source)) return List.of(nextBatch());
        List<IndexMatch> matches = IndexMatch.ofPlainIndexes(planner, source, conditions);
        if (!namesOneRow(matches))
            matches.addAll(IndexMatch.ofComputedIndexes(planner, source, conditions));
        for (IndexMatch match : matches) {
            if (match.isLookup() && match.hasOnePrefix()) return withBatch(match, lookup(match));
        }
        IndexMatch primary = matches.isEmpty() ? null : matches.getFirst();
        if (primary != null
                && primary.isLookup()
                && !primary.multipliesAlternatives()
                && goal.order().isEmpty()) return List.of(lookup(primary));
        return compare(matches, joinSlots);
    }

    /// A batch takes the next rows of one scan, which must ask for the same keys each time it runs.
    private CandidatePlan nextBatch() {
        double tableRows = planner.estimator().rows(source);
        rows = tableRows * planner.selectivity(source.slots()).of(conditions);
        width = planner.estimator().width(row);
        List<Conjunct> local =
                conditions.stream().filter(condition -> condition.isLocalTo(source)).toList();
        IndexMatch primary = IndexMatch.ofPlainIndexes(planner, source, local).getFirst();
        if (!primary.isScannable() || primary.readsAll() || !primary.hasOnePrefix())
            return everything(tableRows);
        IndexMatch range = primary.inAnyOrder(local);
        Estimate estimate = everything(tableRows).estimate();
        return CandidatePlan.of(range.scan(table, range.matched), estimate)
                .filter(without(range.matched), estimate);
    }

    private List<CandidatePlan> compare(List<IndexMatch> matches, BitSet joinSlots) {
        double tableRows = planner.estimator().rows(source);
        rows = tableRows * planner.selectivity(source.slots()).of(conditions);
        width = planner.estimator().width(row);
        List<CandidatePlan> candidates = new ArrayList<>();
        boolean hasCondition = false;
        for (IndexMatch match : matches) {

            if (match.isLookup()) candidates.add(lookup(match));
            else if (!match.isScannable()) continue;
            else candidates.addAll(scans(match, tableRows, joinSlots));
            hasCondition |= match.restricts();
            if (match.isScannable() && !goal.order().isEmpty() && !match.provides(goal.order())) {
                IndexMatch backward = match.reversed(conditions);
                if (backward.provides(goal.order()))
                    candidates.add(
                            backward.isLookup() ? lookup(backward) : scan(backward, tableRows));
            }
        }
        Optional<InvertedMatch> inverted =
                InvertedMatch.of(source, conditions, planner.assumptions());
        inverted.ifPresent(match -> candidates.add(search(match, tableRows)));
        hasCondition |= inverted.isPresent();
        hasCondition |= candidates.addAll(alternatives().candidates());
        if (goal.radiusSlot() != Goal.EXACT && !prefersExactSearch(tableRows))
            NearestMatch.of(source, conditions, goal.order().getFirst(), planner.assumptions())
                    .ifPresent(match -> candidates.add(nearest(match, tableRows)));
        if (!hasCondition || tableRows > SMALL_TABLE_ROWS)
            candidates.addFirst(everything(tableRows));
        if (conditions.isEmpty() && table.used().isEmpty())
            narrowestIndex(matches, tableRows).ifPresent(candidates::add);
        return candidates;
    }

    /// A query that reads no column, as `count(*)`, can take the entries of an index for the rows.
    private Optional<CandidatePlan> narrowestIndex(List<IndexMatch> matches, double tableRows) {
        BaseTable stored = source.table();
        boolean isWanted =
                tableRows >= MIN_ROWS_COUNTED_BY_INDEX || planner.penalty("enable_seqscan") > 0;
        if (!isWanted || !stored.acceptsPrograms() || !stored.acceptsIndexCounts())
            return Optional.empty();
        return matches.stream()
                .filter(match -> stored.indexes().contains(match.index))
                .filter(match -> !match.index.primary() && match.isScannable())
                .min(Comparator.comparingInt(match -> entryBytes(match.index)))
                .map(match -> allEntries(match.inAnyOrder(conditions), tableRows));
    }

    private CandidatePlan allEntries(IndexMatch match, double tableRows) {
        int rowBytes = bytesOf(IntStream.range(0, source.table().columns().size()));
        double entryCost = Costs.scannedEntry(entryBytes(match.index), rowBytes);
        Estimate estimate =
                Estimate.of(rows, width, Costs.ROUND_TRIP, Costs.ROUND_TRIP)
                        .plus(allRows(tableRows) * entryCost + Costs.returning(rows, width));
        return CandidatePlan.of(match.scan(table, conditions), estimate);
    }

    /// An entry has the primary key in its key, and again as its value.
    private int entryBytes(Index index) {
        return keyBytes(index) + 2 * keyBytes(source.table().indexes().getFirst());
    }

    private int keyBytes(Index index) {
        return bytesOf(index.parts().stream().mapToInt(Index.Part::column));
    }

    private int bytesOf(IntStream positions) {
        return positions.map(position -> planner.estimator().bytes(source, position)).sum();
    }

    /// Merging buckets has a price, so an index with buckets is also tried without its order.
    private List<CandidatePlan> scans(IndexMatch match, double tableRows, BitSet joinSlots) {
        List<CandidatePlan> scans = new ArrayList<>(0);
        boolean isSpread = match.index.isSpread();
        if ((!isSpread && !match.readsAll()) || hasUsefulOrder(match, joinSlots))
            scans.addAll(withBatch(match, scan(match, tableRows)));
        if (isSpread && !match.readsAll()) {
            IndexMatch unordered = match.inAnyOrder(conditions);
            scans.addAll(withBatch(unordered, scan(unordered, tableRows)));
        }
        return scans;
    }

    private static boolean namesOneRow(List<IndexMatch> matches) {
        for (IndexMatch match : matches) if (match.isLookup() && match.hasOnePrefix()) return true;
        return false;
    }

    private OrPlanner alternatives() {
        return new OrPlanner(planner, source, table, conditions, Estimate.of(rows, width, 0, 0));
    }

    private boolean hasUsefulOrder(IndexMatch match, BitSet joinSlots) {
        List<Integer> order = match.order();
        return (!goal.order().isEmpty() && match.provides(goal.order()))
                || (!order.isEmpty() && joinSlots.get(order.getFirst()));
    }

    private CandidatePlan everything(double tableRows) {
        double startup = Costs.ROUND_TRIP + planner.penalty("enable_seqscan");
        Estimate estimate =
                Estimate.of(rows, width, startup, startup)
                        .plus(
                                allRows(tableRows) * Costs.SCANNED_ROW
                                        + Costs.returning(rows, width));
        return CandidatePlan.of(new SourceOperator.OfTable(table), estimate)
                .filter(conditions, estimate);
    }

    private double allRows(double tableRows) {
        return planner.estimator().isAnalyzed(source)
                ? tableRows
                : Math.max(tableRows, UNKNOWN_SCAN_ROWS);
    }

    private CandidatePlan lookup(IndexMatch match) {
        KeyLookup lookup = match.lookup(table);
        double cost = match.trips(table) * (Costs.ROUND_TRIP + match.prefixCount() * Costs.SEEK);
        Estimate estimate =
                Estimate.of(match.prefixCount(), planner.estimator().width(row), cost, cost);
        boolean one = lookup.hasOneKey();
        if (one) estimate = estimate.asOneRow();
        return CandidatePlan.of(lookup, estimate)
                .withOrder(one || match.provides(goal.order()), List.of())
                .filter(without(match.exact), estimate);
    }

    private CandidatePlan scan(IndexMatch match, double tableRows) {
        if (!goal.order().isEmpty() && match.provides(goal.order())) {
            Optional<CandidatePlan> narrowed = alternatives().narrowed(match);
            if (narrowed.isPresent()) return narrowed.get().withOrder(true, match.order());
        }
        double entries = match.readsAll() ? allRows(tableRows) : match.entries();
        double startup = match.trips(table) * Costs.ROUND_TRIP + match.buckets() * Costs.SEEK;
        double laterSeeks = (match.prefixCount() - 1) * match.buckets() * Costs.SEEK;
        Estimate estimate =
                Estimate.of(rows, width, startup, startup + laterSeeks)
                        .plus(entries * match.entryCost(table) + Costs.returning(rows, width));
        return CandidatePlan.of(match.scan(table, match.matched), estimate)
                .withOrder(match.provides(goal.order()), match.order())
                .filter(without(match.matched), estimate);
    }

    private CandidatePlan search(InvertedMatch match, double tableRows) {
        double share = planner.selectivity(source.slots()).of(match.matched());
        Estimate estimate =
                match.estimate(tableRows, share, rows, width)
                        .plus(planner.penalty("enable_bitmapscan"));
        var scan = new InvertedScan(table, match.probe(), Conjunct.expressions(match.matched()));
        return CandidatePlan.of(scan, estimate).filter(without(match.matched()), estimate);
    }

    /// In a small table, an approximate search saves too little to be worth a missed row.
    private boolean prefersExactSearch(double tableRows) {
        return allRows(tableRows) <= SMALL_TABLE_ROWS && planner.penalty("enable_seqscan") == 0;
    }

    private CandidatePlan nearest(NearestMatch match, double tableRows) {
        Estimate estimate =
                NearestMatch.estimate(tableRows, rows, width)
                        .after(planner.penalty("enable_indexscan"));
        var scan =
                new NearestScan(
                        table, match.index(), match.distance(), match.query(), goal.radiusSlot());
        return CandidatePlan.of(scan, estimate)
                .withOrder(true, List.of())
                .filter(conditions, estimate);
    }

    /// Adds the same plan with its keys fetched in batches, if they come from an outer row.
    private List<CandidatePlan> withBatch(IndexMatch match, CandidatePlan single) {
        HashMatch keys = goal.passes() == Goal.Passes.ONE ? null : batchKeys(match);
        if (keys == null) return List.of(single);
        List<Conjunct> outer = without(match.exact);
        List<Conjunct> local = Conjunct.take(outer, condition -> condition.isLocalTo(source));
        keys.residual().addAll(Conjunct.expressions(outer));
        SlotAllocator slots = planner.slots();
        // Rows are hashed by their whole prefix, so the shards must also send its constant parts.
        var sent = (BitSet) row.clone();
        keys.buildKeys().forEach(key -> key.addSlotsTo(sent));
        TableColumns keyed = planner.columnsOf(source, SlotSets.difference(source.slots(), sent));
        var batched =
                new BatchedScan(
                        single.operator(),
                        match.scan(keyed, local),
                        keys,
                        slots.usedAmong(row),
                        slots.allocate(),
                        slots.allocate());
        Estimate alone = single.estimate();
        double work = alone.rows() * Costs.HASHED_ROW - match.trips(table) * Costs.ROUND_TRIP;
        return List.of(single, single.then(batched, alone.blocked(work)));
    }

    /// The keys are evaluated ahead of their time, so they must be values that cannot fail.
    private @Nullable HashMatch batchKeys(IndexMatch match) {
        if (!match.isScannable()
                || match.exact.stream().allMatch(condition -> condition.isLocalTo(source)))
            return null;
        var keys = new HashMatch(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Conjunct condition : match.matched) {
            Comparison equality = Comparison.of(condition.expression(), source.slots());
            if (!match.exact.contains(condition)) {
                if (!condition.isLocalTo(source)) return null;
            } else if (equality != null && cannotFail(equality.value())) {
                keys.buildKeys().add(equality.subject());
                keys.probeKeys().add(equality.value());
            } else {
                return null;
            }
        }
        return keys.buildKeys().size() == match.prefix.size() ? keys : null;
    }

    private static boolean cannotFail(Expression value) {
        return Columns.plain(Columns.uncollated(value)) != null
                || value instanceof Constant
                || value instanceof Parameter;
    }

    private List<Conjunct> without(List<Conjunct> checked) {
        List<Conjunct> remaining = new ArrayList<>(conditions);
        remaining.removeAll(checked);
        return remaining;
    }
}
