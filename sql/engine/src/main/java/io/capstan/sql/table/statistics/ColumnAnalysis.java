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
final class ColumnAnalysis {
    /// A value with more stored bytes is taken to be unique, and is not listed.
    private static final int MAX_VALUE_BYTES = 128;

    /// A value is common if it is this much more frequent than the average, beyond chance.
    private static final double COMMON_FACTOR = 1.25;

    /// Where more than this share of the rows is distinct, the number grows with the table.
    private static final double GROWING_SHARE = 0.1;

    private record Run(Object value, int count) {}

    private final TableColumn column;
    private final List<Object> values = new ArrayList<>();
    private final WireWriter encoded = new WireWriter();
    private int nulls;
    private int wideValues;
    private long bytes;

    ColumnAnalysis(TableColumn column) {
        this.column = column;
    }

    void add(@Nullable Object value) {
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
        else values.add(value);
    }

    /// Lists at most `listLength` common values, and as many groups of the histogram.
    ColumnStatistics finish(long tableRows, int listLength) {
        int present = values.size() + wideValues;
        double sampled = Math.max(1, present + nulls);
        List<Run> runs = sortedRuns();
        double distinct = distinct(runs, tableRows * present / sampled);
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

    private List<Run> sortedRuns() {
        Comparator<Object> order = Values.comparator(column.type());
        values.sort(order);
        List<Run> runs = new ArrayList<>();
        for (int start = 0, end = 1; start < values.size(); end++) {
            if (end < values.size() && order.compare(values.get(start), values.get(end)) == 0)
                continue;
            runs.add(new Run(values.get(start), end - start));
            start = end;
        }
        return runs;
    }

    /// The estimator Duj1 of Haas and Stokes: the more values the sample has only once, the more it
    /// has missed. Without such values it has all; with only such values, the column is unique.
    private double distinct(List<Run> runs, double population) {
        double sampled = values.size() + wideValues;
        if (sampled == 0) return 0;
        double seen = runs.size() + wideValues;
        double once = runs.stream().filter(run -> run.count() == 1).count() + (double) wideValues;
        return Math.rint(sampled * seen / (sampled - once + once * sampled / population));
    }

    private List<Run> common(List<Run> runs, double distinct, int listLength) {
        double expected = COMMON_FACTOR * (values.size() + wideValues) / Math.max(1, distinct);
        double leastCount = distinct <= listLength ? 2 : expected + 4 * Math.sqrt(expected) + 2;
        return runs.stream()
                .filter(run -> run.count() >= leastCount)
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
