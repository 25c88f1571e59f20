package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.row.ElementCells;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.StoredTable;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.where.Where;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An `INSERT`, `UPDATE` or `DELETE`. [Write] binds it to its values.
public final class ModificationPlan implements Plan {
    private static final int MAX_TTL_SECONDS = 630_720_000;

    final Table table;
    final StoredTable stored;
    final Statement.Guard guard;
    final List<ColumnChange> changes = new ArrayList<>();
    final List<ColumnCondition> conditions;
    final Where where;
    final boolean inserts;
    private final boolean deletes;
    final boolean deletesRows;

    /// Whether it names no row, and changes only static columns.
    final boolean onlyStatics;

    final boolean needsRow;
    final @Nullable Term timestamp;

    /// The values of clustering columns that an `INSERT` also stores in cells, to keep their scale.
    final Map<Column, Term> scaledKeys = new LinkedHashMap<>();

    private final @Nullable Term ttl;
    private final List<Grant> grants = new ArrayList<>();

    public ModificationPlan(Statement.Modification statement, Schema schema, Markers markers) {
        table = schema.require(statement.table());
        if (table.isSystem())
            throw new CqlException(
                    ErrorKind.UNAUTHORIZED, table.keyspace() + " keyspace is not user-modifiable.");
        stored = Storage.of(table);
        guard = statement.guard();
        var compiler = new TermCompiler(schema.require(table.keyspace()), table, markers);
        compiler.forbidAggregates();
        Statement.Using using = statement.using();
        timestamp =
                using.timestamp() == null
                        ? null
                        : compiler.compile(using.timestamp(), "[timestamp]", Scalar.BIGINT);
        ttl = using.ttl() == null ? null : compiler.compile(using.ttl(), "[ttl]", Scalar.INT);
        conditions =
                guard.conditions().stream()
                        .map(relation -> ColumnCondition.compile(relation, compiler))
                        .sorted(Comparator.comparing(each -> each.column().isStatic()))
                        .toList();
        check(
                !guard.isPresent() || !table.hasCounters(),
                "Conditional updates are not supported on counter tables");
        check(
                !guard.isPresent() || timestamp == null,
                "Cannot provide custom timestamp for conditional updates");
        var key = new LinkedHashMap<Column, Term>();
        String verb = compileAction(statement.action(), compiler, key);
        check(
                !table.hasCounters() || timestamp == null,
                "Cannot provide custom timestamp for counter updates");
        check(!table.hasCounters() || ttl == null, "Cannot provide custom TTL for counter updates");
        inserts = verb.equals("INSERT");
        deletes = verb.equals("DELETE");
        deletesRows = deletes && changes.isEmpty();
        needsRow = changes.stream().anyMatch(ColumnChange::needsRow);
        where = inserts ? Where.of(table, key) : new Where(statement.where(), compiler);
        List<Column> touched =
                Stream.concat(
                                changes.stream().map(ColumnChange::column),
                                conditions.stream().map(ColumnCondition::column))
                        .toList();
        onlyStatics =
                !deletesRows
                        && !touched.isEmpty()
                        && touched.stream().allMatch(Column::isStatic)
                        && !(inserts && where.restrictsClustering());
        where.checkModification(verb, onlyStatics);

        if (deletes && !where.namesRows()) checkRangeDeletion();

        grants.add(Plan.grant(Privilege.WRITE, table.keyspace(), table.name()));
        if (guard.isPresent())
            grants.add(Plan.grant(Privilege.READ, table.keyspace(), table.name()));
    }

    private String compileAction(
            Statement.Action action, TermCompiler compiler, Map<Column, Term> key) {
        switch (action) {
            case Statement.Insert(List<String> names, List<Expression> values) -> {
                check(
                        !table.hasCounters(),
                        "INSERT statements are not allowed on counter tables, use UPDATE instead");
                check(names.size() == values.size(), "Unmatched column names/values");
                check(
                        new TreeSet<>(names).size() == names.size(),
                        "The column names contains duplicates");
                for (int i = 0; i < names.size(); i++) {
                    Column column = table.require(names.get(i));
                    Term value = compiler.compile(values.get(i), column.name(), column.type());
                    if (column.isKey()) key.put(column, value);
                    else changes.add(ColumnChange.set(column, value));
                }
            }
            case Statement.InsertJson(Expression json, boolean defaultUnset) -> {
                check(
                        !table.hasCounters(),
                        "INSERT statements are not allowed on counter tables, use UPDATE instead");
                insertJson(compiler.compile(json, "[json]", Scalar.TEXT), defaultUnset, key);
            }
            case Statement.Update(List<Statement.Assignment> assignments) -> {
                for (Statement.Assignment assignment : assignments)
                    changes.add(ColumnChange.assign(assignment, compiler, guard.isPresent()));
                checkCompatible(assignments);
                return "UPDATE";
            }
            case Statement.Delete(List<Expression> targets) -> {
                for (Expression target : targets)
                    changes.add(ColumnChange.delete(target, compiler));
                return "DELETE";
            }
        }
        key.forEach((column, value) -> {
            if (column.isClustering() && ElementCells.losesScale(column.type()))
                scaledKeys.put(column, value);
        });
        return "INSERT";
    }

    private void insertJson(Term json, boolean defaultUnset, Map<Column, Term> key) {
        for (Column column : table.columns()) {
            if (column.isKey()) {
                key.put(
                        column,
                        new Term.Computed(
                                column.type(),
                                scope -> {
                                    check(
                                            !defaultUnset
                                                    || scope.jsonRow(json, table)
                                                            .containsKey(column.name()),
                                            "Invalid unset value for column {}",
                                            column);
                                    return scope.jsonRow(json, table).get(column.name());
                                }));
                continue;
            }
            changes.add(
                    new ColumnChange(
                            column,
                            false,
                            row -> {
                                Map<String, @Nullable Bytes> values =
                                        row.scope().jsonRow(json, table);
                                if (!defaultUnset || values.containsKey(column.name()))
                                    row.set(column, values.get(column.name()));
                            }));
        }
    }

    private void checkCompatible(List<Statement.Assignment> assignments) {
        var replaced = new TreeMap<String, Boolean>();
        for (int i = 0; i < assignments.size(); i++) {
            boolean replaces =
                    assignments.get(i).change() == Statement.Change.SET
                            && assignments.get(i).target() instanceof Expression.ColumnName;
            Boolean earlier = replaced.put(changes.get(i).column().name(), replaces);
            if (earlier != null && (earlier || replaces))
                throw CqlException.syntax(
                        "Multiple incompatible setting of column {}", changes.get(i).column());
        }
    }

    private void checkRangeDeletion() {
        boolean changesRegular = changes.stream().anyMatch(change -> change.column().isRegular());
        if (guard.isPresent()) {
            check(
                    !changesRegular && !deletesRows,
                    "DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns");
            check(
                    conditions.stream().allMatch(each -> each.column().isStatic()),
                    "DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to use IF condition on non static columns");
        }
        check(!changesRegular, "Range deletions are not supported for specific columns");
    }

    /// Cassandra checks these only when the statement runs, after it has bound the keys.
    void checkNamesOneRow() {
        String what = deletes ? "deletions" : "updates";
        check(
                !where.hasInOnPartition(),
                "IN on the partition key is not supported with conditional {}",
                what);
        check(
                !where.hasInOnClustering(),
                "IN on the clustering key columns is not supported with conditional {}",
                what);
    }

    int ttlSeconds(Scope scope) {
        if (ttl == null || ttl.isUnset(scope)) return table.defaultTtl();
        Bytes value = ttl.evaluate(scope);
        int seconds = value == null || value.isEmpty() ? 0 : value.intAt(0);
        check(seconds >= 0, "A TTL must be greater or equal to 0, but was {}", seconds);
        check(
                seconds <= MAX_TTL_SECONDS,
                "ttl is too large. requested ({}) maximum ({})",
                seconds,
                MAX_TTL_SECONDS);
        return seconds;
    }

    static long timestamp(@Nullable Term term, Scope scope, long fallback) {
        if (term == null || term.isUnset(scope)) return fallback;
        Bytes value = term.evaluate(scope);
        if (value == null || value.isEmpty()) throw invalid("Invalid null value of timestamp");
        check(
                value.longAt(0) != Long.MIN_VALUE,
                "Out of bound timestamp, must be in [{}, {}]",
                Long.MIN_VALUE + 1,
                Long.MAX_VALUE);
        return value.longAt(0);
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
        var write =
                new Write(this, new Scope(execution.options().values(), execution.environment()));
        if (guard.isPresent()) new ConditionalRun(List.of(write), false, execution).start();
        else
            new WriteRun(List.of(write), false, WriteRun.defaultTimestamp(execution), execution)
                    .start();
    }
}
