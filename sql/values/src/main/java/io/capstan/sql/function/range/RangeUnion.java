package io.capstan.sql.function.range;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.type.Range;
import io.capstan.sql.type.RangeSet;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of `range_agg`. It sorts and merges only when it is asked for the result.
final class RangeUnion implements AggregateState {
    private final List<Range> ranges = new ArrayList<>();
    private @Nullable SqlType element;
    private long bytes;

    @Override
    public void add(Arguments row) {
        var set = (RangeSet) row.value(0);
        element = set.element();
        ranges.addAll(set.ranges());
        bytes += Values.sizeBytes(set);
    }

    @Override
    public @Nullable Object result() {
        return element == null ? null : RangeSet.of(element, ranges);
    }

    @Override
    public long sizeBytes() {
        return AggregateState.super.sizeBytes() + bytes;
    }
}
