package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.relation.ScanPages;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The bottom of a plan as far as the shards of its table can run it: a scan, the filters on it,
/// its hash and merge joins with their filters, the values computed from it, and the operator that
/// reads it.
///
/// The plan itself is not changed. Operators open their input through this class, which recognises
/// that shape and reads it with one [TableScan].
public final class Pushdown {
    private final Operator top;
    private final Reduction reduction;
    private final List<Compute.Output> computed;
    private List<Expression> conditions = List.of();
    private List<ScanJoins.Step> joins = List.of();
    private final boolean isFiltered;
    private final @Nullable TableSource source;

    /// An operator that reads ranges of one table.
    interface TableSource {
        TableColumns table();

        Index index();

        /// What each row is checked against.
        List<Expression> conditions();

        /// The pages of one range after the other, and then null.
        Supplier<@Nullable ScanPages> ranges(Execution execution, int demand);
    }

    /// The rows of an operator's input, and for each its [partial states][TableScan#partialStates].
    record Input(Cursor rows, Supplier<@Nullable Bytes> partialStates) {}

    private Pushdown(Operator top, Reduction reduction) {
        this.top = top;
        this.reduction = reduction;
        computed = outputsOf(top);
        Operator below = takeFilters(belowOutputs(top));
        for (ScanJoins.Step step = stepOf(below); step != null; step = stepOf(below)) {
            joins = concat(List.of(step), joins);
            below = takeFilters(belowOutputs(step.left()));
        }
        isFiltered = !conditions.isEmpty();
        if (below instanceof SourceOperator.OfTable(TableColumns table))
            below = RangesOfTable.whole(table);
        source =
                below instanceof TableSource scan && (joins.isEmpty() || runsJoins(scan))
                        ? scan
                        : null;
        if (source != null) conditions = concat(source.conditions(), conditions);
    }

    /// Null unless the operator is a join that a program can have.
    private ScanJoins.@Nullable Step stepOf(Operator operator) {
        if (operator instanceof MergeJoin merge) return stepOfMerge(merge);
        if (!(operator instanceof NestedLoop loop)) return null;
        HashLookup lookup = loop.fixedTable();
        if (lookup == null) return null;
        var join =
                new ProgramJoin(
                        outputsOf(loop.left()),
                        loop.type(),
                        lookup.match(),
                        lookup.slots(),
                        List.of(),
                        conditions,
                        null);
        return new ScanJoins.Hashed(loop, lookup, join);
    }

    private ScanJoins.@Nullable Step stepOfMerge(MergeJoin merge) {
        var right = new Pushdown(merge.right(), new Reduction.None());
        if (!(right.source instanceof IndexScan scan)
                || !right.joins.isEmpty()
                || !right.computed.isEmpty()
                || !(leftmost(merge) instanceof TableSource left)) return null;
        TableColumns table = scan.table();
        OptionalInt storageId = table.table().storageBeside(left.table().table());
        List<Expression> keys =
                storageId.isEmpty() ? null : JoinPartner.keysOf(merge.match(), scan);
        if (keys == null) return null;
        var partner =
                new JoinPartner(
                        storageId.getAsInt(),
                        RowProgram.columnsOf(table, table.filterOnly()),
                        right.conditions);
        var join =
                new ProgramJoin(
                        outputsOf(merge.left()),
                        merge.type(),
                        new HashMatch(List.of(), keys, merge.match().residual()),
                        table.slots(),
                        List.of(),
                        conditions,
                        partner);
        return new ScanJoins.Merged(
                merge, table, JoinPartner.Rest.of(merge.match(), scan, right.conditions), join);
    }

    private static Operator leftmost(Operator operator) {
        return switch (operator) {
            case MergeJoin merge -> leftmost(merge.left());
            case NestedLoop loop -> leftmost(loop.left());
            case Filter filter -> leftmost(filter.input());
            case Compute compute -> leftmost(compute.input());
            default -> operator;
        };
    }

    private static List<Compute.Output> outputsOf(Operator operator) {
        return operator instanceof Compute compute
                ? concat(outputsOf(compute.input()), compute.outputs())
                : List.of();
    }

    private static Operator belowOutputs(Operator operator) {
        return operator instanceof Compute compute ? belowOutputs(compute.input()) : operator;
    }

    /// Sets the conditions to those of the filters at the top, and returns their input.
    private Operator takeFilters(Operator operator) {
        conditions = List.of();
        Operator below = operator;
        for (; below instanceof Filter filter; below = filter.input())
            conditions = concat(filter.conditions(), conditions);
        return below;
    }

    private static boolean runsPrograms(TableSource scan) {
        return (scan.index().primary() || countsEntries(scan))
                && !scan.index().merges()
                && scan.table().table().acceptsPrograms();
    }

    private static boolean countsEntries(TableSource scan) {
        return scan.table().used().isEmpty() && scan.table().table().acceptsIndexCounts();
    }

    private static boolean runsJoins(TableSource scan) {
        return scan.index().primary() && runsPrograms(scan) && scan.table().table().acceptsJoins();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        if (first.isEmpty() || second.isEmpty()) return first.isEmpty() ? second : first;
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /// The cursor of a scan, or of its filters and joins; null for any other operator.
    static @Nullable Cursor cursorOf(Operator operator, Execution execution, int demand) {
        var plan = new Pushdown(operator, new Reduction.None());
        return plan.source == null ? null : plan.scan(execution, demand).rows();
    }

    /// Opens the input of an operator that can do with fewer rows.
    static Input open(Operator input, Reduction reduction, Execution execution, int demand) {
        var plan = new Pushdown(input, reduction);
        if (plan.source == null) return new Input(input.open(execution, demand), () -> null);
        Input scan = plan.scan(execution, demand);
        return new Input(
                input.counted(Compute.over(scan.rows(), plan.computed, execution), execution),
                scan.partialStates());
    }

    private Input scan(Execution execution, int demand) {
        // Each join, and a filter below them, may drop rows.
        int wanted = isFiltered && !joins.isEmpty() ? Filter.withSpareRows(demand) : demand;
        for (int i = 0; i < joins.size(); i++) wanted = Filter.withSpareRows(wanted);
        var above = new ScanJoins(joins, execution);
        var scan =
                new TableScan(
                        this,
                        above,
                        Objects.requireNonNull(source).ranges(execution, wanted),
                        execution);
        return new Input(above.over(scan, demand), scan::partialStates);
    }

    /// The rows in any of the ranges that meet the conditions, in the order of the index.
    static Cursor scan(
            TableColumns table,
            Index index,
            List<IndexRange> ranges,
            List<Expression> conditions,
            Execution execution) {
        return new RangesOfTable(table, index, ranges, conditions)
                .newCursor(execution, Operator.ALL_ROWS);
    }

    /// What the shards do for an operator's own scan, or for the one that it reduces; empty if
    /// nothing.
    public static String describe(Operator operator) {
        var plan =
                switch (operator) {
                    case Aggregate aggregate ->
                            new Pushdown(aggregate.input(), aggregate.reduction());
                    case Distinct distinct -> new Pushdown(distinct.input(), distinct.reduction());
                    case Sort sort when sort.topOnly() ->
                            new Pushdown(sort.input(), sort.reduction(1));
                    default -> new Pushdown(operator, new Reduction.None());
                };
        if (plan.source == null || !runsPrograms(plan.source)) return "";
        RowProgram program = plan.program(plan.joins.stream().map(ScanJoins.Step::join).toList());
        boolean isUnreduced = !program.reduces() && !(plan.reduction instanceof Reduction.None);
        return isUnreduced || program.joins().size() < plan.joins.size() ? "" : program.summary();
    }

    Operator top() {
        return top;
    }

    TableColumns table() {
        return Objects.requireNonNull(source).table();
    }

    List<Expression> conditions() {
        return conditions;
    }

    /// `built`: the first of its joins. The reduction needs all of them.
    RowProgram program(List<ProgramJoin> built) {
        TableSource scan = Objects.requireNonNull(source);
        return built.size() == joins.size()
                ? RowProgram.of(scan, conditions, built, computed, reduction)
                : RowProgram.of(scan, conditions, built, List.of(), new Reduction.None());
    }
}
