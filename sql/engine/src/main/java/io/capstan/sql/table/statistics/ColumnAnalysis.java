package io.capstan.sql.table.statistics;

import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.ValueEncoding;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Derives the statistics of one column from its values in a sample.
///
/// Rows that were read as one range are often alike. So where chance matters, a value counts once
/// for each range that has it. A row that was drawn alone is a range of its own.
final class ColumnAnalysis {
    /// A value with more stored bytes is taken to be unique, and is not listed.
    private static final int MAX_VALUE_BYTES = 128;

    /// A value is common if it is this much more frequent than the average, beyond chance.
    private static final double COMMON_FACTOR = 1.25;

    /// Where more than this share of the rows is distinct, the number grows with the table.
    private static final double GROWING_SHARE = 0.1;

    private static final int MAX_RARE_DRAWS = 50;

    private record Sampled(Object value, int range) {}

    private record Run(Object value, int count, int ranges) {}

    private final TableColumn column;
    private final List<Sampled> values = new ArrayList<>();
    private final WireWriter encoded = new WireWriter();
    private int nulls;
    private int wideValues;
    private long bytes;

    ColumnAnalysis(TableColumn column) {
        this.column = column;
    }

    /// The values of one range must come together, in the order of their keys.
    void add(@Nullable Object value, int range) {
        if (value == null) {
            nulls++;
            return;
        }
        if (value instanceof ChunkedValue large) {
            bytes += large.length();
            wideValues++;
            return;
        }
        encoded.clear();
        ValueEncoding.write(encoded, column.type(), value);
        bytes += encoded.size();
        if (encoded.size() > MAX_VALUE_BYTES
                || !column.type().isComparable()
                || !TypeCodec.supports(column.type())) wideValues++;
        else values.add(new Sampled(value, range));
    }

    /// Lists at most `listLength` common values, and as many groups of the histogram.
    ColumnStatistics finish(long tableRows, int listLength) {
        int present = values.size() + wideValues;
        double sampled = Math.max(1, present + nulls);
        double scale = tableRows / sampled;
        double mostDistinct = scale * (wideValues + values.size() * changingShare());
        List<Run> runs = sortedRuns();
        double distinct = distinct(runs, scale, mostDistinct);
        List<Run> common = common(runs, distinct, listLength);
        int fixedBytes = column.type().length();
        return new ColumnStatistics(
                column.number(),
                column.type().withoutDefinition().withoutTypmod(),
                nulls / sampled,
                fixedBytes > 0 ? fixedBytes : (int) (bytes / Math.max(1, present)),
                distinct > GROWING_SHARE * tableRows ? -distinct / tableRows : distinct,
                common.stream()
                        .map(run ->
                                new ColumnStatistics.CommonValue(
                                        run.value(), run.count() / sampled))
                        .toList(),
                histogram(runs, common, listLength));
    }

    /// How often a value differs from the one before it in the table; 1 if that is unknown. A
    /// column has no more distinct values than such changes, and a sorted one has exactly as many.
    private double changingShare() {
        Comparator<Object> order = Values.comparator(column.type());
        double pairs = 1;
        double changes = 1;
        for (int i = 1; i < values.size(); i++) {
            if (values.get(i).range() != values.get(i - 1).range()) continue;
            pairs++;
            if (order.compare(values.get(i).value(), values.get(i - 1).value()) != 0) changes++;
        }
        return changes / pairs;
    }

    private List<Run> sortedRuns() {
        Comparator<Sampled> order =
                Comparator.comparing(Sampled::value, Values.comparator(column.type()));
        values.sort(order);
        List<Run> runs = new ArrayList<>();
        for (int start = 0, end = 1, ranges = 1; start < values.size(); end++) {
            if (end < values.size() && order.compare(values.get(start), values.get(end)) == 0) {
                if (values.get(end).range() != values.get(end - 1).range()) ranges++;
                continue;
            }
            runs.add(new Run(values.get(start).value(), end - start, ranges));
            start = end;
            ranges = 1;
        }
        return runs;
    }

    /// The estimator Duj1 of Haas and Stokes: the more values the sample has only once, the more it
    /// has missed. Without such values it has all; with only such values, the column is unique.
    /// Frequent values are counted apart, because they say nothing about the rare ones.
    private double distinct(List<Run> runs, double scale, double most) {
        List<Run> rare = runs.stream().filter(run -> run.ranges() <= MAX_RARE_DRAWS).toList();
        double sampled = draws(rare);
        double seen = runs.size() + wideValues;
        if (sampled == 0) return seen;
        double frequent = runs.size() - rare.size();
        double once = rare.stream().filter(run -> run.ranges() == 1).count() + (double) wideValues;
        double estimate = frequent + sampled * (seen - frequent) / (sampled - once + once / scale);
        return Math.rint(Math.max(seen, Math.min(most, estimate)));
    }

    private int draws(List<Run> runs) {
        return runs.stream().mapToInt(Run::ranges).sum() + wideValues;
    }

    private List<Run> common(List<Run> runs, double distinct, int listLength) {
        double expected = COMMON_FACTOR * draws(runs) / Math.max(1, distinct);
        double leastCount = distinct <= listLength ? 2 : expected + 4 * Math.sqrt(expected) + 2;
        return runs.stream()
                .filter(run -> run.ranges() >= leastCount)
                .sorted(Comparator.comparingInt(Run::count).reversed())
                .limit(listLength)
                .toList();
    }

    private static List<Object> histogram(List<Run> runs, List<Run> common, int listLength) {
        Set<Run> listed = new LinkedHashSet<>(common);
        List<Object> others = new ArrayList<>();
        for (Run run : runs) {
            if (!listed.contains(run)) others.addAll(Collections.nCopies(run.count(), run.value()));
        }
        int groups = Math.min(listLength, runs.size() - common.size() - 1);
        if (groups < 1) return List.of();
        return IntStream.rangeClosed(0, groups)
                .mapToObj(bound -> others.get(bound * (others.size() - 1) / groups))
                .toList();
    }
}
