package io.capstan.client.saga;

import java.util.List;
import java.util.OptionalLong;

/// One `SELECT`, `INSERT`, `UPDATE` or `DELETE` of a step. The columns of the first row that it
/// returns become fields of the step's result.
///
/// @param text is never changed: values reach it only as the parameters `$1`, `$2` and so on
/// @param parameters may have references such as `${input.name}`
/// @param expectedRows the step is refused if the statement returns or changes another number
public record SqlStatement(String text, List<String> parameters, OptionalLong expectedRows) {
    public SqlStatement {
        parameters = List.copyOf(parameters);
        parameters.forEach(Template::parse);
        InvalidSagaException.unless(!text.isBlank(), "a SQL statement is empty");
        InvalidSagaException.unless(
                !text.matches("(?s).*\\$\\{(input|steps|saga)[.}].*"),
                "SQL takes values only as parameters: write $1 in the statement, and the"
                        + " reference among its parameters");
        InvalidSagaException.unless(
                expectedRows.orElse(0) >= 0, "the expected number of rows is negative");
    }

    public static SqlStatement of(String text, String... parameters) {
        return new SqlStatement(text, List.of(parameters), OptionalLong.empty());
    }

    public SqlStatement expectingRows(long rows) {
        return new SqlStatement(text, parameters, OptionalLong.of(rows));
    }
}
