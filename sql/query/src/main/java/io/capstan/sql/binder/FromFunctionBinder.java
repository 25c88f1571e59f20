package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Binds a function in FROM. A function that returns records gives one column for each field.
record FromFunctionBinder(ExpressionBinder binder, FromItem.Function function, String alias) {
    /// `subquery` binds the body of a function that is inlined.
    BoundFrom bind(BiFunction<Query, Scope, BoundFrom> subquery) {
        if (!function.rowsFrom().isEmpty()) return bindRowsFrom();
        BindingState state = binder.state();
        BindingState.Mark mark = state.mark();
        List<Operand> results = results();
        List<ProjectSet.SetCall> sets = binder.calls().setCalls();
        sets.forEach(call -> refuseNestedSets(call.arguments()));
        results.forEach(result -> refuseNestedSets(result.value().operands()));

        SlotValue ordinality = state.newColumn(alias, "ordinality", SqlType.INT8);
        Operator rows = new ProjectSet(SourceOperator.oneRow(), sets, ordinality.slot());
        String scalarName =
                sets.stream()
                        .findFirst()
                        .flatMap(call -> call.function().columnName())
                        .orElse(results.size() == 1 ? alias : "unnest");
        if (sets.isEmpty()) {
            Operand result = results.getFirst();
            if (result.value() instanceof Call call)
                scalarName = call.function().columnName().orElse(scalarName);
            SlotValue value = state.newColumn(alias, alias, result.type());
            rows =
                    new SourceOperator.OfValues(
                            List.of(List.of(result.value(), new Constant(1L, SqlType.INT8))),
                            SlotList.of(List.of(value, ordinality)));
            results = List.of(result.with(value));
        }
        List<NamedValue> columns = columns(results, scalarName);
        if (sets.size() == 1 && !function.withOrdinality()) {
            Optional<BoundFrom> inlined = state.inlined.table(sets.getFirst(), columns, subquery);
            if (inlined.isPresent()) return inlined.get();
        }
        if (function.withOrdinality()) {
            columns.add(new NamedValue(ordinality.name(), ordinality, SqlException.NO_POSITION));
        }
        return BoundFrom.unnamed(
                rows,
                sets.isEmpty()
                        ? 1
                        : state.planner.rowsOf(sets.getFirst()).orElse(BoundFrom.GUESSED_ROWS),
                columns,
                state.dependencies(mark));
    }

    private List<Operand> results() {
        return function.definitions().isEmpty()
                ? binder.operands(calls())
                : List.of(withListedColumns());
    }

    /// The functions give their rows side by side. One that returns no set has one row.
    private BoundFrom bindRowsFrom() {
        BindingState state = binder.state();
        BindingState.Mark mark = state.mark();
        SlotValue ordinality = state.newColumn(alias, "ordinality", SqlType.INT8);
        List<ProjectSet.SetCall> sets = new ArrayList<>();
        List<Compute.Output> scalars = new ArrayList<>();
        List<NamedValue> columns = new ArrayList<>();
        for (FromItem.Function part : function.rowsFrom()) {
            var own =
                    new FromFunctionBinder(
                            new ExpressionBinder(state, binder.scope(), Clause.FROM_FUNCTION),
                            part,
                            alias);
            List<Operand> results = own.results();
            List<ProjectSet.SetCall> ownSets = own.binder.calls().setCalls();
            ownSets.forEach(call -> own.refuseNestedSets(call.arguments()));
            results.forEach(result -> own.refuseNestedSets(result.value().operands()));
            sets.addAll(ownSets);
            String name =
                    ownSets.stream()
                            .findFirst()
                            .flatMap(call -> call.function().columnName())
                            .orElse(
                                    function.rowsFrom().size() == 1 && results.size() == 1
                                            ? alias
                                            : ColumnNames.of(part.call()));
            if (ownSets.isEmpty()) {
                Operand result = results.getFirst();
                SlotValue value = state.newColumn(alias, name, result.type());
                scalars.add(
                        new Compute.Output(inFirstRow(result.value(), ordinality), value.slot()));
                results = List.of(result.with(value));
            }
            columns.addAll(columns(results, name));
        }
        if (!scalars.isEmpty()) sets.add(oneRow());
        if (function.withOrdinality())
            columns.add(new NamedValue(ordinality.name(), ordinality, SqlException.NO_POSITION));
        Operator rows = new ProjectSet(SourceOperator.oneRow(), sets, ordinality.slot());
        return BoundFrom.unnamed(
                scalars.isEmpty() ? rows : new Compute(rows, scalars),
                BoundFrom.GUESSED_ROWS,
                columns,
                state.dependencies(mark));
    }

    private Expression inFirstRow(Expression value, SlotValue ordinality) {
        Expression first =
                binder.coercions()
                        .operator(
                                FunctionCatalog.builtIn("="),
                                new Operand(ordinality, SqlException.NO_POSITION),
                                new Operand(
                                        new Constant(1L, SqlType.INT8), SqlException.NO_POSITION));
        return new Conditional.Case(
                List.of(first), List.of(value), new Constant(null, value.type()), value.type());
    }

    private ProjectSet.SetCall oneRow() {
        var own = new ExpressionBinder(binder.state(), binder.scope(), Clause.FROM_FUNCTION);
        var one = new Expr.IntegerLiteral(1, SqlException.NO_POSITION);
        var _ =
                own.bind(
                        Expr.FunctionCall.of(
                                QualifiedName.builtIn("generate_series", SqlException.NO_POSITION),
                                List.of(one, one)));
        return own.calls().setCalls().getFirst();
    }

    private Operand withListedColumns() {
        ColumnDefinitionList columns = ColumnDefinitionList.of(binder, function);
        if (!(function.call() instanceof Expr.FunctionCall call))
            throw columns.misplaced("only allowed for functions returning \"record\"");
        try {
            return new Operand(
                    new FunctionBinder(binder).bind(call, columns::applyTo), call.position());
        } catch (SqlException e) {
            throw e.at(call.position());
        }
    }

    /// `unnest(a, b)` stands for one call for each array.
    private List<Expr> calls() {
        if (function.call() instanceof Expr.FunctionCall call
                && call.name().name().equals("unnest")
                && call.arguments().size() > 1) {
            return call.arguments().stream()
                    .<Expr>map(array -> Expr.FunctionCall.of(call.name(), List.of(array)))
                    .toList();
        }
        return List.of(function.call());
    }

    private void refuseNestedSets(List<Expression> arguments) {
        binder.calls()
                .refuse(
                        FunctionKind.SET_RETURNING,
                        arguments,
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "set-returning functions must appear at top level of FROM");
    }

    private List<NamedValue> columns(List<Operand> results, String scalarName) {
        List<NamedValue> columns = new ArrayList<>();
        for (Operand result : results) {
            if (result.type().equals(SqlType.RECORD)) {
                throw new SqlException(
                                SqlState.SYNTAX_ERROR,
                                "a column definition list is required for functions returning"
                                        + " \"record\"")
                        .at(result.position());
            }
            columns.addAll(
                    result.type().is(SqlType.RECORD)
                            ? CompositeBinder.fieldsOf(result)
                            : List.of(
                                    new NamedValue(scalarName, result.value(), result.position())));
        }
        return columns;
    }
}
