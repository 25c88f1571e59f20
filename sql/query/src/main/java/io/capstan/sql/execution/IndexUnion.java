package io.capstan.sql.execution;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.ScanPages;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads one index for several alternatives of an OR, with as few round trips as for one. It tests
/// no row, so a [Filter] must follow.
public sealed interface IndexUnion extends Operator {
    private static List<Expression> anyOf(Stream<List<Expression>> alternatives) {
        return List.of(
                LogicalExpression.or(
                        alternatives
                                .map(all ->
                                        all.isEmpty() ? Constant.TRUE : LogicalExpression.and(all))
                                .toList()));
    }

    /// The rows in the ranges of any scan: each once, in the order of the index.
    record OfRanges(List<IndexScan> scans) implements IndexUnion, Pushdown.TableSource {
        /// With more ranges, the whole index is read.
        private static final int MAX_RANGES = 20_000;

        /// A hashed index as a whole has no order, so there more ranges are an error.
        private static final int MAX_HASHED_RANGES = 250_000;

        @Override
        public Cursor newCursor(Execution execution, int demand) {
            return Objects.requireNonNull(Pushdown.cursorOf(this, execution, demand));
        }

        @Override
        public Supplier<@Nullable ScanPages> ranges(Execution execution, int demand) {
            List<IndexRange> ranges = new ArrayList<>();
            int most = index().ordered() ? MAX_RANGES : MAX_HASHED_RANGES;
            boolean fit =
                    scans.stream().allMatch(scan -> scan.addRangesTo(ranges, most, execution));
            if (!fit && !index().ordered())
                throw SqlErrors.of(
                                SqlState.PROGRAM_LIMIT_EXCEEDED,
                                "an OR can name at most %s ranges of the hashed key \"%s\"",
                                most,
                                index().name())
                        .withHint("Pass fewer values at a time.");
            return new RangesOfTable(
                            table(), index(), fit ? ranges : List.of(IndexRange.ALL), List.of())
                    .ranges(execution, demand);
        }

        @Override
        public TableColumns table() {
            return scans.getFirst().table();
        }

        @Override
        public Index index() {
            return scans.getFirst().index();
        }

        @Override
        public List<Expression> conditions() {
            return List.of();
        }

        @Override
        public boolean isReplayable() {
            return scans.stream().allMatch(IndexScan::isReplayable);
        }

        @Override
        public ExplainDescription describe() {
            return scans.getFirst().describe(anyOf(scans.stream().map(IndexScan::conditions)));
        }
    }

    /// The rows of each lookup. One that several name comes several times.
    record OfKeys(List<KeyLookup> lookups) implements IndexUnion {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            KeyLookup first = lookups.getFirst();
            Iterator<KeyLookup> remaining = lookups.iterator();
            var keys =
                    new RowCursor() {
                        private RowCursor current = () -> null;

                        @Override
                        public @Nullable Object @Nullable [] next() {
                            @Nullable Object[] key = current.next();
                            while (key == null && remaining.hasNext()) {
                                current =
                                        new KeyCombinations(
                                                first.index(), remaining.next().key(), execution);
                                key = current.next();
                            }
                            return key;
                        }
                    };
            return first.fetchAll(keys, execution);
        }

        @Override
        public boolean isReplayable() {
            return lookups.stream().allMatch(KeyLookup::isReplayable);
        }

        @Override
        public ExplainDescription describe() {
            return lookups.getFirst().describe(anyOf(lookups.stream().map(KeyLookup::conditions)));
        }
    }
}
