package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.Locale;

/// The type of a parameter or a result in a [Signature].
public sealed interface DeclaredType {
    /// One type.
    record Concrete(SqlType type) implements DeclaredType {}

    /// A type that the arguments of a call determine. Within one call, `anyelement`, `anynonarray`
    /// and the elements of `anyarray` are the same type; the `anycompatible` ones are cast to their
    /// common type; each `any` is independent.
    enum Polymorphic implements DeclaredType {
        ANY,
        ANYELEMENT,
        ANYNONARRAY,
        ANYARRAY,
        ANYCOMPATIBLE,
        ANYCOMPATIBLEARRAY;

        boolean isArray() {
            return this == ANYARRAY || this == ANYCOMPATIBLEARRAY;
        }

        boolean allowsCasts() {
            return this == ANYCOMPATIBLE || this == ANYCOMPATIBLEARRAY;
        }
    }

    static DeclaredType parse(String name) {
        if (name.startsWith("any")) return Polymorphic.valueOf(name.toUpperCase(Locale.ROOT));
        return new Concrete(
                TypeNames.resolve(name.replace("[]", ""), List.of(), name.endsWith("[]")));
    }

    default boolean is(SqlType other) {
        return this instanceof Concrete(SqlType type) && type.is(other);
    }

    default char category() {
        return this instanceof Concrete(SqlType type) ? type.category() : 'P';
    }

    default boolean isPreferred() {
        return this instanceof Concrete(SqlType type) && type.isPreferred();
    }
}
