package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What EXPLAIN shows of an operator.
///
/// @param expressions those whose subqueries appear below the operator
/// @param tables those that the operator itself reads or locks
public record ExplainDescription(
        String title,
        List<String> details,
        List<Expression> expressions,
        List<Operator> inputs,
        List<Alternative> alternatives,
        List<TableColumns> tables) {
    /// An operator that takes over under some condition.
    public record Alternative(String condition, Operator operator) {}

    static ExplainDescription of(String title, Operator... inputs) {
        return new ExplainDescription(
                title, List.of(), List.of(), List.of(inputs), List.of(), List.of());
    }

    ExplainDescription withTitle(String newTitle) {
        return new ExplainDescription(newTitle, details, expressions, inputs, alternatives, tables);
    }

    /// Adds a line, unless `text` is empty.
    ExplainDescription with(String label, String text) {
        if (text.isEmpty()) return this;
        List<String> lines = concat(details, List.of(label + ": " + text));
        return new ExplainDescription(title, lines, expressions, inputs, alternatives, tables);
    }

    ExplainDescription withConditions(String label, List<Expression> conditions) {
        return conditions.isEmpty()
                ? this
                : with(label, LogicalExpression.and(conditions).sql()).using(conditions);
    }

    ExplainDescription using(List<Expression> more) {
        return new ExplainDescription(
                title, details, concat(expressions, more), inputs, alternatives, tables);
    }

    ExplainDescription reading(List<TableColumns> read) {
        return new ExplainDescription(title, details, expressions, inputs, alternatives, read);
    }

    ExplainDescription orElse(String condition, @Nullable Operator other) {
        if (other == null) return this;
        List<Alternative> all = concat(alternatives, List.of(new Alternative(condition, other)));
        return new ExplainDescription(title, details, expressions, inputs, all, tables);
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
