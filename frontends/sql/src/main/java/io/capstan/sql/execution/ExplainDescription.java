package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import java.util.List;
import java.util.stream.Stream;

/// What EXPLAIN shows of an operator.
///
/// @param expressions those whose subqueries appear below the operator
public record ExplainDescription(
        String title, List<String> details, List<Expression> expressions, List<Operator> inputs) {
    static ExplainDescription of(String title, Operator... inputs) {
        return new ExplainDescription(title, List.of(), List.of(), List.of(inputs));
    }

    ExplainDescription withTitle(String newTitle) {
        return new ExplainDescription(newTitle, details, expressions, inputs);
    }

    /// Adds a line, unless `text` is empty.
    ExplainDescription with(String label, String text) {
        return text.isEmpty()
                ? this
                : new ExplainDescription(
                        title,
                        Stream.concat(details.stream(), Stream.of(label + ": " + text)).toList(),
                        expressions,
                        inputs);
    }

    ExplainDescription withConditions(String label, List<Expression> conditions) {
        return conditions.isEmpty()
                ? this
                : with(label, LogicalExpression.and(conditions).sql()).using(conditions);
    }

    ExplainDescription using(List<Expression> more) {
        return new ExplainDescription(
                title,
                details,
                Stream.concat(expressions.stream(), more.stream()).toList(),
                inputs);
    }
}
