package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import org.jspecify.annotations.Nullable;

/// A literal. A string or NULL has the type `unknown` until its context gives it one.
public record Constant(@Nullable Object value, SqlType type) implements Expression {
    public static final Constant TRUE = new Constant(true, SqlType.BOOL);
    public static final Constant NULL = new Constant(null, SqlType.UNKNOWN);
    public static final Constant DEFAULT = new Constant(RowMarkers.DEFAULT, SqlType.UNKNOWN);

    @Override
    public @Nullable Object evaluate(Execution execution) {
        return value;
    }

    @Override
    public @Nullable Object attributes() {
        return value;
    }

    @Override
    public String sql() {
        String cast = type.isUnknown() ? "" : "::" + Conversion.sql(type);
        if (value == null) {
            return "NULL" + cast;
        }
        if (value instanceof Boolean || value instanceof RowMarkers) {
            return value.toString();
        }
        String text = TextFormat.format(type, value, TypeContext.UTC);
        boolean plainNumber =
                !type.isDomain()
                        && (type.is(SqlType.INT4)
                                || (type.is(SqlType.NUMERIC) && text.contains(".")));
        return plainNumber && !text.startsWith("-")
                ? text
                : "'" + text.replace("'", "''") + "'" + cast;
    }
}
