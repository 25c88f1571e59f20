package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.StoredTable;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.where.Where;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A `SELECT`. [SelectRun] reads one page of it.
public final class SelectPlan implements Plan {
    final Table table;
    final StoredTable stored;
    final Selection selection;
    final Where where;
    final boolean distinct;

    /// What the rows of a group have in common besides their partition; null without `GROUP BY`.
    final @Nullable List<Term> groupBy;

    final List<Column> orderBy = new ArrayList<>();
    final boolean reversed;
    final @Nullable Term limit;
    final @Nullable Term perPartitionLimit;
    private final List<Grant> grants;

    public SelectPlan(Statement.Select select, Schema schema, Markers markers) {
        table = schema.require(select.table());
        stored = Storage.of(table);
        grants =
                table.isSystem()
                        ? List.of()
                        : List.of(Plan.grant(Privilege.READ, table.keyspace(), table.name()));
        var compiler = new TermCompiler(schema.require(table.keyspace()), table, markers);
        selection = new Selection(select, compiler);
        compiler.forbidAggregates();
        where = new Where(select.where(), compiler);
        List<Column> read = selection.columnsRead();
        boolean onlyStatics =
                !select.selectors().isEmpty()
                        && read.stream().anyMatch(Column::isStatic)
                        && read.stream()
                                .allMatch(column -> column.isStatic() || column.isPartitionKey());
        boolean usesIndex = where.checkSelect(select.allowFiltering(), onlyStatics);
        distinct = select.distinct();
        if (distinct) checkDistinct(select);
        groupBy = select.groupBy().isEmpty() ? null : grouping(select.groupBy(), compiler);
        check(
                groupBy != null || !selection.aggregates() || select.perPartitionLimit() == null,
                "PER PARTITION LIMIT is not allowed with aggregate queries.");
        reversed = !select.orderBy().isEmpty() && order(select.orderBy(), usesIndex);
        if (!select.allowFiltering() && (usesIndex || !where.namesPartitions()))
            where.checkNeedsNoFiltering();
        perPartitionLimit =
                select.perPartitionLimit() == null
                        ? null
                        : compiler.compile(
                                select.perPartitionLimit(), "[per_partition_limit]", Scalar.INT);
        limit =
                select.limit() == null
                        ? null
                        : compiler.compile(select.limit(), "[limit]", Scalar.INT);
    }

    private void checkDistinct(Statement.Select select) {
        check(
                select.perPartitionLimit() == null,
                "PER PARTITION LIMIT is not allowed with SELECT DISTINCT queries");
        check(
                !where.restrictsRows(),
                "SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns.");
        var read = new ArrayList<>(selection.columnsRead());
        for (Statement.Ordering ordering : select.orderBy())
            if (where.hasInOnPartition()) read.add(table.require(ordering.column()));
        for (Column column : read) {
            check(
                    column.isPartitionKey() || column.isStatic(),
                    "SELECT DISTINCT queries must only request partition key columns and/or static columns (not {})",
                    column);
        }
        for (Column column : table.partitionKey()) {
            check(
                    where.namesPartitions() || selection.columnsRead().contains(column),
                    "SELECT DISTINCT queries must request all the partition key columns (missing {})",
                    column);
        }
    }

    private List<Term> grouping(List<Expression> elements, TermCompiler compiler) {
        var terms = new ArrayList<Term>();
        int next = 0;
        for (int i = 0; i < elements.size(); i++) {
            Expression element = elements.get(i);
            int before = compiler.columnsRead().size();
            Term term = compiler.select(element);
            if (!(element instanceof Expression.ColumnName)) {
                check(
                        i == elements.size() - 1,
                        "Functions are only supported on the last element of the GROUP BY clause");
                check(
                        element instanceof Expression.Call call && call.name().equals("floor"),
                        "Only monotonic functions are supported in the GROUP BY clause. Got: {} ",
                        element);
                check(
                        compiler.columnsRead().size() == before + 1,
                        "GROUP BY functions accept only one clustering column as parameter, got: {}",
                        element);
            }
            Column column = compiler.columnsRead().getLast();
            check(
                    column.isKey(),
                    "Group by is currently only supported on the columns of the PRIMARY KEY, got {}",
                    column);
            next =
                    reach(
                            table.columns(),
                            next,
                            column,
                            "Group by currently only support groups of columns following their declared order in the PRIMARY KEY");
            if (column.isClustering()) terms.add(term);
        }
        check(
                next >= table.partitionKey().size(),
                "Group by is not supported on only a part of the partition key");
        check(
                !distinct || terms.isEmpty(),
                "Grouping on clustering columns is not allowed for SELECT DISTINCT queries");
        return terms;
    }

    /// The position after `column`. Only columns with one value may be left out on the way to it.
    private int reach(List<Column> columns, int from, Column column, String problem) {
        int at = columns.indexOf(column);
        check(at >= from && columns.subList(from, at).stream().allMatch(where::fixes), problem);
        return at + 1;
    }

    private boolean order(List<Statement.Ordering> orderings, boolean usesIndex) {
        check(!usesIndex, "ORDER BY with 2ndary indexes is not supported, except for ANN queries.");
        check(
                where.namesPartitions() && !where.restrictsToken(),
                "ORDER BY is only supported when the partition key is restricted by an EQ or an IN.");
        var directions = new TreeSet<Boolean>();
        int next = 0;
        for (Statement.Ordering ordering : orderings.stream().distinct().toList()) {
            Column column = table.require(ordering.column());
            check(
                    column.isClustering(),
                    "Order by is currently only supported on the clustered columns of the PRIMARY KEY, got {}",
                    column);
            next =
                    reach(
                            table.clustering(),
                            next,
                            column,
                            "Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY");
            directions.add(ordering.descending() != column.descending());
            orderBy.add(column);
        }
        check(directions.size() == 1, "Unsupported order by relation");
        return directions.first();
    }

    public Response.Heading heading() {
        return selection.heading();
    }

    @Override
    public List<Grant> grants() {
        return grants;
    }

    @Override
    public List<Integer> routingMarkers() {
        return where.routingMarkers();
    }

    @Override
    public void run(Execution execution) {
        new SelectRun(this, execution).start();
    }
}
