package io.capstan.sql.table.write;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the key of a child to the types of its parent's columns, and back, for a foreign key
/// between types that are stored differently. No two values of a child have the same parent.
public final class KeyConversion {
    static final KeyConversion NONE = new KeyConversion(List.of());

    private static final String LOSSLESS =
            "int[248]>numeric|int[24]>float8|int2>float4|float4>float8|date>timestamp|bpchar>(text|varchar)";

    private record Part(int index, SqlType child, SqlType parent) {}

    private final List<Part> parts;

    private KeyConversion(List<Part> parts) {
        this.parts = parts;
    }

    public static boolean exists(SqlType child, SqlType parent) {
        return (child.name() + ">" + parent.name()).matches(LOSSLESS);
    }

    static KeyConversion of(TableDefinition child, ForeignKey key, TableDefinition parent) {
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < key.columns().size(); i++) {
            SqlType from = child.column(key.columns().get(i)).type().withoutTypmod();
            SqlType to = parent.column(key.parentColumns().get(i)).type().withoutTypmod();
            if (exists(from, to)) parts.add(new Part(i, from, to));
        }
        return new KeyConversion(parts);
    }

    /// Changes the array.
    @Nullable Object[] toParent(@Nullable Object[] key) {
        for (Part part : parts) key[part.index] = cast(key[part.index], part.child, part.parent);
        return key;
    }

    /// Null if no child can have this key, as no integer is 1.5.
    @Nullable Object @Nullable [] toChild(@Nullable Object[] key) {
        @Nullable Object[] converted = parts.isEmpty() ? key : key.clone();
        for (Part part : parts) {
            try {
                converted[part.index] = cast(key[part.index], part.parent, part.child);
            } catch (SqlException outOfRange) {
                return null;
            }
            if (Values.compareNullsLast(
                            part.parent,
                            key[part.index],
                            cast(converted[part.index], part.child, part.parent))
                    != 0) return null;
        }
        return converted;
    }

    private static @Nullable Object cast(@Nullable Object value, SqlType from, SqlType to) {
        return Casts.find(from, to, CastContext.ASSIGNMENT)
                .orElseThrow()
                .apply(value, TypeContext.UTC);
    }
}
