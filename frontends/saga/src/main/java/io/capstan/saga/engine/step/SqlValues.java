package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaValue;
import io.capstan.saga.json.JsonValues;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Converts between the values of SQL and those of sagas, so that a step's result can be sent to a
/// service, and also be the parameter of a later statement.
final class SqlValues {
    private static final List<TypeKind> NUMBERS =
            List.of(TypeKind.INT2, TypeKind.INT4, TypeKind.INT8, TypeKind.NUMERIC);

    /// No template accepts a longer value whole, and its tree would take many times its size. It
    /// stays a text.
    private static final int MAX_STRUCTURED_CHARACTERS = 1 << 20;

    private SqlValues() {}

    static SagaValue toSaga(SqlType type, @Nullable Object value, TypeContext context) {
        if (value == null || value instanceof Boolean) return SagaValue.of(value);
        String text = TextFormat.format(type, value, context);
        if (text.length() > MAX_STRUCTURED_CHARACTERS) return new SagaValue.Text(text);
        if (type.isArray() && value instanceof ArrayValue array)
            return nest(
                    array.dimensions(),
                    array.elements().stream()
                            .map(it -> toSaga(type.element(), it, context))
                            .toList());
        if (isJson(type)) return JsonValues.tryParse(text).orElse(new SagaValue.Text(text));
        return NUMBERS.contains(type.kind()) && text.matches("-?[0-9.]{1,1000}")
                ? new SagaValue.Decimal(new BigDecimal(text))
                : new SagaValue.Text(text);
    }

    private static SagaValue nest(List<ArrayValue.Dimension> dimensions, List<SagaValue> items) {
        if (dimensions.size() <= 1) return new SagaValue.Items(items);
        return nest(
                dimensions.subList(0, dimensions.size() - 1),
                items.stream()
                        .gather(Gatherers.windowFixed(dimensions.getLast().length()))
                        .<SagaValue>map(SagaValue.Items::new)
                        .toList());
    }

    /// The input text of the type, for a value that is not null.
    static String toLiteral(SqlType type, SagaValue value) {
        if (type.isArray() && value instanceof SagaValue.Items list)
            return arrayLiteral(type.element(), list);
        return isJson(type) && isPlainText(value) ? value.toJson() : value.toText();
    }

    /// A broken object or list is a mistake, which the statement should report.
    private static boolean isPlainText(SagaValue value) {
        if (!(value instanceof SagaValue.Text(String text))) return false;
        try {
            var _ = TextFormat.parse(SqlType.JSON, text, TypeContext.UTC);
            return false;
        } catch (SqlException _) {
            return !text.stripLeading().matches("(?s)[{\\[].*");
        }
    }

    private static String arrayLiteral(SqlType element, SagaValue.Items list) {
        return list.items().stream()
                .map(item -> elementLiteral(element, item))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String elementLiteral(SqlType type, SagaValue item) {
        if (item instanceof SagaValue.Null) return "NULL";
        if (item instanceof SagaValue.Items row && !isJson(type)) return arrayLiteral(type, row);
        String text = isJson(type) ? item.toJson() : item.toText();
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static boolean isJson(SqlType type) {
        return !type.isArray() && (type.kind() == TypeKind.JSON || type.kind() == TypeKind.JSONB);
    }
}
