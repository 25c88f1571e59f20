package io.capstan.cql.where;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.RowQuery;
import io.capstan.cql.store.Slice;
import io.capstan.cql.store.StoredTable;
import io.capstan.cql.syntax.Operator;
import io.capstan.cql.syntax.Relation;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.where.Restriction.Form;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The restrictions of one statement. [#checkSelect] and [#checkModification] apply Cassandra's
/// rules; the other methods say what to read or write.
public final class Where {
    public static final String NEEDS_FILTERING =
            "Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING";

    /// `IN` lists that multiply to more keys are refused.
    private static final int MAX_COMBINATIONS = 65_536;

    /// Each pair of relations is checked, so a longer clause is refused.
    private static final int MAX_RELATIONS = 1000;

    private final Table table;
    private final List<Restriction> all = new ArrayList<>();
    private final List<Restriction> onToken;
    private final List<Restriction> onPartition;
    private final List<Restriction> onClustering;
    private final List<Restriction> onOthers;

    /// The part of `onClustering` that slices can express.
    private final List<Restriction> sliced = new ArrayList<>();

    private final boolean namesPartitions;
    private final boolean hasInOnPartition;
    private final boolean namesRows;

    /// Whether each clustering column has one value of its own, which is the usual case.
    private final boolean namesOneRow;

    public Where(List<Relation> relations, TermCompiler compiler) {
        this(
                compiler.table(),
                relations.stream().map(relation -> Relations.compile(relation, compiler)));
    }

    /// The key of an `INSERT`.
    public static Where of(Table table, Map<Column, Term> values) {
        return new Where(
                table,
                values.entrySet().stream()
                        .map(each ->
                                new Restriction(
                                        Form.COLUMN,
                                        List.of(each.getKey()),
                                        Operator.EQ,
                                        List.of(each.getValue()),
                                        false,
                                        null)));
    }

    private Where(Table table, Stream<Restriction> restrictions) {
        this.table = table;
        restrictions.forEachOrdered(restriction -> {
            check(
                    all.size() < MAX_RELATIONS,
                    "The WHERE clause has more than {} relations",
                    MAX_RELATIONS);
            for (Restriction earlier : all) Relations.checkTogether(earlier, restriction);
            all.add(restriction);
        });
        onToken = all.stream().filter(each -> each.form() == Form.TOKEN).toList();
        onPartition = on(all, Column::isPartitionKey);
        onClustering = on(all, Column::isClustering);
        onOthers = on(all, column -> !column.isKey());
        namesPartitions =
                onPartition.size() == table.partitionKey().size()
                        && onPartition.stream().allMatch(Restriction::isEquality);
        hasInOnPartition = onPartition.stream().anyMatch(each -> each.operator() == Operator.IN);
        int next = 0;
        for (Restriction restriction : onClustering) {
            if (restriction.first().position() != next || restriction.isContains()) break;
            sliced.add(restriction);
            if (restriction.isEquality()) next += restriction.columns().size();
        }
        namesRows = next == table.clustering().size();
        namesOneRow =
                namesRows
                        && !sliced.isEmpty()
                        && sliced.stream()
                                .allMatch(
                                        each -> each.form() == Form.COLUMN && each.isSingleValue());
    }

    private static List<Restriction> on(List<Restriction> all, Predicate<Column> test) {
        return all.stream()
                .filter(each -> each.form() != Form.TOKEN && test.test(each.first()))
                .sorted(Comparator.comparingInt(each -> each.first().position()))
                .toList();
    }

    /// `verb` is INSERT, UPDATE or DELETE.
    public void checkModification(String verb, boolean onlyStatics) {
        for (Restriction each : all)
            check(!each.operator().isContains(), "Cannot use {} with {}", verb, each.operator());
        checkNothingFollowsASlice();
        check(
                onToken.isEmpty(),
                "The token function cannot be used in WHERE clauses for {} statements",
                verb);
        checkRestricted(table.partitionKey(), "Some partition key parts are missing: {}");
        check(
                namesPartitions,
                "Only EQ and IN relation are supported on the partition key (unless you use the token() function) for {} statements",
                verb);
        check(
                !onlyStatics || onClustering.isEmpty(),
                "Invalid restrictions on clustering columns since the {} statement modifies only static columns",
                verb);
        if (verb.equals("DELETE")) {
            checkNoGap();
        } else {
            check(
                    onClustering.stream().allMatch(Restriction::isEquality),
                    "Slice restrictions are not supported on the clustering columns in {} statements",
                    verb);
            if (!onlyStatics)
                checkRestricted(table.clustering(), "Some clustering keys are missing: {}");
        }
        check(
                onOthers.isEmpty(),
                "Non PRIMARY KEY columns found in where clause: {} ",
                Relations.names(
                        onOthers.stream()
                                .map(Restriction::first)
                                .distinct()
                                .sorted(Comparator.comparingInt(table.columns()::indexOf))
                                .toList()));
    }

    /// Returns whether Cassandra would use an index.
    public boolean checkSelect(boolean allowFiltering, boolean onlyStatics) {
        boolean hasIndex = all.stream().anyMatch(this::isIndexed);
        boolean unaided = !allowFiltering && !hasIndex;
        if (!allowFiltering && onClustering.stream().noneMatch(this::isIndexed))
            checkNothingFollowsASlice();
        check(!unaided || namesPartitions || onPartition.isEmpty(), NEEDS_FILTERING);
        check(
                !onlyStatics || onClustering.isEmpty(),
                "Cannot restrict clustering columns when selecting only static columns");
        if (unaided) {
            check(
                    onClustering.stream().noneMatch(Restriction::isContains),
                    "Clustering columns can only be restricted with CONTAINS with a secondary index or filtering");
            checkNoGap();
            check(onOthers.isEmpty(), NEEDS_FILTERING);
        }
        boolean usesIndex =
                hasIndex && (!namesPartitions || filtersClustering() || !onOthers.isEmpty());
        check(
                !usesIndex || !hasInOnPartition() || !namesPartitions,
                "Select on indexed columns and with IN clause for the PRIMARY KEY are not supported");
        return usesIndex;
    }

    /// For a `SELECT` without `ALLOW FILTERING` that scans or uses an index: one index, or the
    /// attached ones together, must answer all that keys and slices do not.
    public void checkNeedsNoFiltering() {
        var left = new ArrayList<>(onOthers);
        if (!namesPartitions) left.addAll(onPartition);
        if (!namesPartitions || filtersClustering()) left.addAll(onClustering);
        boolean oneIndex =
                left.size() == 1
                        && left.getFirst().columns().size() == 1
                        && isIndexed(left.getFirst());
        check(
                oneIndex
                        || left.stream()
                                .allMatch(each ->
                                        table.indexes().stream()
                                                .anyMatch(index ->
                                                        index.attached()
                                                                && each.isServedBy(index))),
                NEEDS_FILTERING);
    }

    private boolean isIndexed(Restriction restriction) {
        return table.indexes().stream().anyMatch(restriction::isServedBy);
    }

    private boolean filtersClustering() {
        return sliced.size() < onClustering.size();
    }

    private void checkNothingFollowsASlice() {
        Restriction last = null;
        for (Restriction added : all) {
            if (!added.first().isClustering()) continue;
            int order =
                    last == null
                            ? 0
                            : Integer.compare(added.first().position(), last.first().position());
            if (last != null) {
                check(
                        order <= 0 || !last.operator().isSlice(),
                        "Clustering column \"{}\" cannot be restricted (preceding column \"{}\" is restricted by a non-EQ relation)",
                        added.first(),
                        last.first());
                check(
                        order >= 0 || !added.operator().isSlice(),
                        "PRIMARY KEY column \"{}\" cannot be restricted (preceding column \"{}\" is restricted by a non-EQ relation)",
                        last.first(),
                        added.first());
            }
            if (order >= 0) last = added;
        }
    }

    private void checkNoGap() {
        List<Column> restricted =
                onClustering.stream().flatMap(each -> each.columns().stream()).distinct().toList();
        for (int i = 0; i < restricted.size(); i++) {
            check(
                    restricted.get(i).position() == i,
                    "PRIMARY KEY column \"{}\" cannot be restricted as preceding column \"{}\" is not restricted",
                    restricted.get(i),
                    table.clustering().get(i));
        }
    }

    private void checkRestricted(List<Column> columns, String message) {
        List<Column> missing =
                columns.stream()
                        .filter(column ->
                                all.stream().noneMatch(each -> each.columns().contains(column)))
                        .toList();
        check(missing.isEmpty(), message, Relations.names(missing));
    }

    /// If not, a `SELECT` scans a range of tokens.
    public boolean namesPartitions() {
        return namesPartitions;
    }

    public boolean restrictsToken() {
        return !onToken.isEmpty();
    }

    public boolean restrictsClustering() {
        return !onClustering.isEmpty();
    }

    /// Whether it restricts clustering or regular columns.
    public boolean restrictsRows() {
        return restrictsClustering()
                || onOthers.stream().anyMatch(each -> each.first().isRegular());
    }

    /// Whether every clustering column has its values listed.
    public boolean namesRows() {
        return namesRows;
    }

    public boolean hasInOnPartition() {
        return hasInOnPartition;
    }

    public boolean hasInOnClustering() {
        return onClustering.stream().anyMatch(each -> each.operator() == Operator.IN);
    }

    public boolean fixes(Column column) {
        return all.stream()
                .anyMatch(each ->
                        each.form() != Form.TOKEN
                                && each.isSingleValue()
                                && each.columns().contains(column));
    }

    /// The markers from which a driver can compute the partition key; none if it cannot.
    public List<Integer> routingMarkers() {
        var markers = new ArrayList<Integer>();
        for (Restriction each : onPartition)
            if (each.isSingleValue() && each.operands().getFirst() instanceof Term.Bound bound)
                markers.add(bound.marker());
        return markers.size() == table.partitionKey().size() ? markers : List.of();
    }

    /// In the order of their values, without repetitions.
    public List<Bytes> partitionKeys(Scope scope) {
        if (onToken.isEmpty() && !hasInOnPartition)
            return List.of(partitionKey(values(onPartition, scope)));
        var keys = new TreeMap<Bytes, Bytes>();
        for (List<Bytes> values : combinations(onPartition, scope))
            keys.put(Keys.clustering(table.partitionKey(), values), partitionKey(values));
        for (Restriction bound : onToken) {
            long token = bound.token(scope);
            keys.values()
                    .removeIf(
                            key -> !bound.operator().accepts(Long.compare(Keys.token(key), token)));
        }
        return List.copyOf(keys.values());
    }

    private static Bytes partitionKey(List<Bytes> values) {
        Bytes key = Keys.partition(values);
        check(!key.isEmpty(), "Key may not be empty");
        return key;
    }

    static List<List<Bytes>> combinations(List<Restriction> equalities, Scope scope) {
        List<List<Bytes>> combinations = List.of(List.of());
        for (Restriction equality : equalities) {
            if (combinations.isEmpty()) break;
            List<List<Bytes>> choices = equality.choices(scope);
            check(
                    (long) combinations.size() * choices.size() <= MAX_COMBINATIONS,
                    "The IN restrictions name more than {} keys",
                    MAX_COMBINATIONS);
            var longer = new ArrayList<List<Bytes>>();
            for (List<Bytes> head : combinations) {
                for (List<Bytes> choice : choices) {
                    var both = new ArrayList<>(head);
                    both.addAll(choice);
                    if (combinations.size() * choices.size() > 1)
                        scope.environment().computed((long) Long.BYTES * both.size());
                    longer.add(both);
                }
            }
            combinations = longer;
        }
        for (List<Bytes> key : combinations)
            for (Bytes part : key)
                scope.environment().keep((long) Scope.OBJECT_BYTES + part.length());
        return combinations;
    }

    public List<Slice> slices(Scope scope) {
        if (!namesOneRow) return Slices.of(table, sliced, scope);
        return List.of(Slice.of(Keys.clustering(table.clustering(), values(sliced, scope))));
    }

    private static List<Bytes> values(List<Restriction> equalities, Scope scope) {
        var values = new ArrayList<Bytes>(equalities.size());
        for (Restriction each : equalities) values.add(each.value(scope));
        return values;
    }

    /// What to scan if the partitions are not named; nothing if the range of tokens is empty.
    public List<RowQuery> scan(StoredTable stored, Scope scope, RowQuery.@Nullable Position after) {
        long first = Long.MIN_VALUE;
        long last = Long.MAX_VALUE;
        for (Restriction bound : onToken) {
            long token = bound.token(scope);
            Operator operator = bound.operator();
            if (operator == Operator.GT && token == Long.MAX_VALUE) return List.of();
            if (operator == Operator.EQ || operator.isLowerBound())
                first = operator == Operator.GT ? token + 1 : token;
            // As an upper bound, the least token stands for the end of the ring.
            if (!operator.isLowerBound() && token != Long.MIN_VALUE)
                last = operator == Operator.LT ? token - 1 : token;
        }
        if (first > last) return List.of();
        var range = new RowQuery.Tokens(stored, first, last, after);
        for (Restriction restriction : all) {
            if (restriction.form() != Form.COLUMN || restriction.operator().isSlice()) continue;
            for (Index index : table.indexes()) {
                if (index.built() && restriction.isServedBy(index))
                    return List.of(
                            new RowQuery.Indexed(
                                    range, Storage.of(table, index), restriction.indexTerm(scope)));
            }
        }
        return List.of(range);
    }

    /// What a row must pass, besides being among those that were read.
    public List<Predicate<Scope.Source>> filters(Scope scope) {
        if (namesPartitions && !filtersClustering() && onOthers.isEmpty()) return List.of();
        var left = new ArrayList<>(onOthers);
        if (!namesPartitions) left.addAll(onPartition);
        left.addAll(onClustering.subList(namesPartitions ? sliced.size() : 0, onClustering.size()));
        return left.stream().map(each -> each.filter(scope)).toList();
    }
}
