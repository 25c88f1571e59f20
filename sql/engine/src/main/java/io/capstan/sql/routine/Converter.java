package io.capstan.sql.routine;

import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts values for a variable or a result: by an assignment cast, or else through text. It
/// remembers its last cast, so each place that assigns has a converter of its own.
public final class Converter {
    private @Nullable SqlType from;
    private @Nullable SqlType to;
    private @Nullable Cast cast;
    private boolean keepsValue;
    private Converter[] fields = new Converter[0];

    @SuppressWarnings("ReferenceEquality") // Nearly always it is the same object.
    public static boolean same(SqlType type, @Nullable SqlType other) {
        return type == other || type.equals(other);
    }

    public @Nullable Object convert(
            @Nullable Object value, SqlType source, SqlType target, TypeContext context) {
        if (!same(source, from) || !same(target, to)) prepare(source, target);
        if (keepsValue) return value;
        if (value instanceof RecordValue row && target.is(SqlType.RECORD))
            return target.fields().isEmpty()
                    ? row
                    : checked(toRow(row.values(), row.fields(), target, context), target, context);
        if (cast != null) return cast.apply(value, context);
        String text = value == null ? null : TextFormat.format(source, value, context);
        return Casts.find(SqlType.UNKNOWN, target, CastContext.ASSIGNMENT)
                .orElseThrow()
                .apply(text, context);
    }

    private void prepare(SqlType source, SqlType target) {
        keepsValue = source.equals(target);
        cast = keepsValue ? null : Casts.find(source, target, CastContext.ASSIGNMENT).orElse(null);
        from = source;
        to = target;
    }

    private static @Nullable Object checked(RecordValue row, SqlType target, TypeContext context) {
        return target.isDomain()
                ? Casts.find(target.base(), target, CastContext.ASSIGNMENT)
                        .orElseThrow()
                        .apply(row, context)
                : row;
    }

    /// Converts field by field. Fields without a value are null, and values without a field are
    /// left out.
    public RecordValue toRow(
            List<@Nullable Object> values,
            List<SqlType.Field> types,
            SqlType target,
            TypeContext context) {
        List<SqlType.Field> wanted = target.fields();
        if (fields.length != wanted.size())
            fields = Stream.generate(Converter::new).limit(wanted.size()).toArray(Converter[]::new);
        @Nullable Object[] row = new Object[wanted.size()];
        for (int i = 0; i < row.length; i++) {
            boolean present = i < values.size();
            row[i] =
                    fields[i].convert(
                            present ? values.get(i) : null,
                            present ? types.get(i).type() : SqlType.UNKNOWN,
                            wanted.get(i).type(),
                            context);
        }
        return new RecordValue(wanted, Arrays.asList(row));
    }
}
