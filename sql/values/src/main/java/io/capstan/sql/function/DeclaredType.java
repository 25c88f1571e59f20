package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import io.capstan.sql.type.UserType;
import java.util.Locale;
import java.util.function.UnaryOperator;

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
        ANYENUM,
        ANYARRAY,
        ANYRANGE,
        ANYMULTIRANGE,
        ANYCOMPATIBLE,
        ANYCOMPATIBLEARRAY;

        public String sqlName() {
            return name().toLowerCase(Locale.ROOT);
        }

        public int oid() {
            return switch (this) {
                case ANY -> 2276;
                case ANYELEMENT -> 2283;
                case ANYNONARRAY -> 2776;
                case ANYENUM -> 3500;
                case ANYARRAY -> 2277;
                case ANYRANGE -> 3831;
                case ANYMULTIRANGE -> 4537;
                case ANYCOMPATIBLE -> 5077;
                case ANYCOMPATIBLEARRAY -> 5078;
            };
        }

        @Override
        public boolean isArray() {
            return this == ANYARRAY || this == ANYCOMPATIBLEARRAY;
        }

        public boolean allowsCasts() {
            return this == ANYCOMPATIBLE || this == ANYCOMPATIBLEARRAY;
        }
    }

    static DeclaredType parse(String name) {
        if (name.startsWith("any")) return Polymorphic.valueOf(name.toUpperCase(Locale.ROOT));
        String base = name.replace("[]", "");
        SqlType type = TypeNames.find(base).or(() -> TypeNames.ofExtension(base)).orElseThrow();
        return new Concrete(name.endsWith("[]") ? type.array() : type);
    }

    /// For oids and messages. No value has a polymorphic type.
    default SqlType asType() {
        return switch (this) {
            case Concrete(SqlType type) -> type;
            case Polymorphic type ->
                    SqlType.of(
                            TypeKind.VOID,
                            new UserType.Opaque(
                                    new UserType.Identity(
                                            type.oid(),
                                            0,
                                            "pg_catalog",
                                            type.sqlName(),
                                            type == Polymorphic.ANY ? "\"any\"" : type.sqlName())));
        };
    }

    default boolean isArray() {
        return asType().hasElements();
    }

    default DeclaredType map(UnaryOperator<SqlType> change) {
        return this instanceof Concrete(SqlType type) ? new Concrete(change.apply(type)) : this;
    }

    /// A type that fits, for checking a definition.
    default SqlType example() {
        if (this instanceof Concrete(SqlType type)) return type;
        return isArray() ? SqlType.INT4.array() : SqlType.INT4;
    }

    /// For an array: the type of its elements.
    default DeclaredType element() {
        if (this instanceof Concrete(SqlType type)) return new Concrete(type.element());
        return this == Polymorphic.ANYCOMPATIBLEARRAY
                ? Polymorphic.ANYCOMPATIBLE
                : Polymorphic.ANYELEMENT;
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
