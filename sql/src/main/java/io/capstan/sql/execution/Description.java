package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Logic;
import java.util.List;
import java.util.stream.Stream;

/// What EXPLAIN shows of an operator.
///
/// @param expressions those whose subqueries appear below the operator
public record Description(
        String title, List<String> details, List<Expression> expressions, List<Operator> inputs) {
    static Description of(String title, Operator... inputs) {
        return new Description(title, List.of(), List.of(), List.of(inputs));
    }

    Description withTitle(String newTitle) {
        return new Description(newTitle, details, expressions, inputs);
    }

    /// Adds a line, unless `text` is empty.
    Description with(String label, String text) {
        return text.isEmpty()
                ? this
                : new Description(
                        title,
                        Stream.concat(details.stream(), Stream.of(label + ": " + text)).toList(),
                        expressions,
                        inputs);
    }

    Description withConditions(String label, List<Expression> conditions) {
        return conditions.isEmpty()
                ? this
                : with(label, Logic.and(conditions).sql()).using(conditions);
    }

    Description using(List<Expression> more) {
        return new Description(
                title,
                details,
                Stream.concat(expressions.stream(), more.stream()).toList(),
                inputs);
    }
}
