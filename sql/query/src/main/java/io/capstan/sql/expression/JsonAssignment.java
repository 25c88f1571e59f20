package io.capstan.sql.expression;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.json.JsonAccess;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import io.capstan.sql.type.json.JsonSize;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `jsonb` document that results from `SET document[a][b] = value`. It creates the missing part
/// of the path: an array for a step that is a number, an object for any other.
///
/// @param path integers and texts
public record JsonAssignment(Expression document, List<Expression> path, Expression value)
        implements Expression {
    @Override
    public SqlType type() {
        return document.type();
    }

    @Override
    public Object evaluate(Execution execution) {
        List<String> steps = new ArrayList<>();
        for (Object step : Expressions.evaluate(path, execution)) {
            if (step == null)
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED,
                        "jsonb subscript in assignment must not be null");
            steps.add(step.toString());
        }
        JsonSize.check(steps.size(), 0);
        Json old =
                document.evaluate(execution) instanceof Json found
                        ? found
                        : empty(path.getFirst().type().isInteger());
        return assigned(
                old,
                steps,
                0,
                value.evaluate(execution) instanceof Json json ? json : new Json.Null());
    }

    private static Json assigned(@Nullable Json old, List<String> steps, int depth, Json value) {
        if (depth == steps.size()) return value;
        String step = steps.get(depth);
        return switch (old == null ? empty(JsonAccess.asIndex(step).isPresent()) : old) {
            case JsonObject object ->
                    object.edit(members ->
                            members.put(
                                    step, assigned(members.get(step), steps, depth + 1, value)));
            case JsonArray array -> inArray(array, steps, depth, value);
            default ->
                    throw new SqlException(
                                    SqlState.INVALID_PARAMETER_VALUE, "cannot replace existing key")
                            .withDetail(
                                    "The path assumes key is a composite object, but it is a scalar value.");
        };
    }

    private static Json inArray(JsonArray array, List<String> steps, int depth, Json value) {
        int written =
                JsonAccess.asIndex(steps.get(depth))
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.INVALID_TEXT_REPRESENTATION,
                                        "path element at position %s is not an integer: \"%s\"",
                                        depth + 1,
                                        steps.get(depth)));
        List<Json> items = new ArrayList<>(array.items());
        int index = written < 0 ? items.size() + written : written;
        if (index < 0)
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "path element at position %s is out of range: %s",
                    depth + 1,
                    written);
        JsonSize.check(0, (long) index * Json.NODE_BYTES);
        Json item =
                assigned(index < items.size() ? items.get(index) : null, steps, depth + 1, value);
        while (items.size() <= index) items.add(new Json.Null());
        items.set(index, item);
        return new JsonArray(items);
    }

    private static Json empty(boolean isArray) {
        return isArray ? new JsonArray(List.of()) : new JsonObject(new LinkedHashMap<>());
    }

    @Override
    public List<Expression> operands() {
        return Stream.concat(Stream.of(document, value), path.stream()).toList();
    }

    @Override
    public String sql() {
        return document.sql() + "[" + Expressions.sql(path, "][") + "] := " + value.sql();
    }
}
