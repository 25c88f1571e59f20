package io.capstan.sql.system;

import io.capstan.sql.inverted.OperatorClasses;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What the system tables say about a type beyond its name and oid.
final class TypeProperties {
    /// Added to the length or precision in a typmod.
    private static final int TYPMOD_OFFSET = 4;

    private static final int MAX_TEXT_BYTES = 1 << 30;
    private static final int MAX_BYTES_PER_CHARACTER = 4;
    private static final int MAX_FRACTION_DIGITS = 6;
    private static final int FIRST_OPERATOR_CLASS_OID = 10_000;

    private TypeProperties() {}

    static boolean passedByValue(SqlType type) {
        return type.length() > 0
                && type.length() <= Long.BYTES
                && !type.is(SqlType.TID)
                && !type.name().startsWith("macaddr");
    }

    static char alignment(SqlType type) {
        if (type.kind().hasHandler()) {
            return type.kind().handler().alignment();
        }
        return switch (type.kind()) {
            case INT8, FLOAT8, TIME, TIMESTAMP, TIMESTAMPTZ, INTERVAL, RECORD -> 'd';
            case BOOL, CHAR, NAME, UUID, UNKNOWN -> type.isArray() ? 'i' : 'c';
            case INT2, TID -> type.isArray() ? 'i' : 's';
            default -> 'i';
        };
    }

    static char storage(SqlType type) {
        if (type.isDomain()) return storage(type.base());
        if (type.kind().isVector() && !type.isArray()) return 'e';
        if (type.is(SqlType.NUMERIC) || type.category() == 'I') {
            return 'm';
        }
        return type.isArray() || (type.length() == -1 && !type.hasElements()) ? 'x' : 'p';
    }

    static int collation(SqlType type) {
        Collation own = type.collation();
        if (own != null) return own.oid();
        if (type.kind() == TypeKind.ARRAY_DOMAIN) return collation(type.element());
        return switch (type.kind()) {
            case TEXT, CITEXT, VARCHAR, BPCHAR, PG_NODE_TREE -> Oids.DEFAULT_COLLATION;
            case NAME -> Oids.C_COLLATION;
            default -> 0;
        };
    }

    static int operatorClass(SqlType type) {
        if (type.kind().isOfExtension() && type.kind().hasHandler())
            return OperatorClasses.ALL.stream()
                    .filter(entry ->
                            entry.operatorClass().method() == IndexMethod.BTREE
                                    && entry.accepts(type.scalar()))
                    .mapToInt(OperatorClasses.Entry::oid)
                    .findFirst()
                    .orElse(0);
        return FIRST_OPERATOR_CLASS_OID + type.withoutDefinition().oid();
    }

    /// The name of the type's `in`, `out`, `recv` or `send` function. Drivers recognise arrays by
    /// it.
    static String codecName(SqlType type, String direction) {
        if (type.isArray()) {
            return "array_" + direction;
        }
        if (type.isDomain())
            return direction.matches("in|recv")
                    ? "domain_" + direction
                    : codecName(type.base(), direction);
        if (type.kind() == TypeKind.VOID) return "void_" + direction;
        if (type.isEnum()) return "enum_" + direction;
        if (type.is(SqlType.RECORD)) return "record_" + direction;
        if (type.kind().hasHandler()) {
            return type.kind().handler().codecPrefix(type) + direction;
        }
        return switch (type.kind()) {
            case NUMERIC,
                    DATE,
                    TIME,
                    TIMESTAMP,
                    TIMESTAMPTZ,
                    INTERVAL,
                    UUID,
                    JSON,
                    JSONB,
                    PG_NODE_TREE,
                    RECORD,
                    TRIGGER,
                    VOID ->
                    type.name() + "_" + direction;
            default -> type.name() + direction;
        };
    }

    static @Nullable Integer maxCharacters(SqlType type) {
        if (type.category() == 'V' && type.typmod() >= 0) {
            return type.typmod();
        }
        return type.isText() && type.typmod() >= 0 ? type.typmod() - TYPMOD_OFFSET : null;
    }

    static @Nullable Integer maxBytes(SqlType type) {
        if (!type.isText() || type.is(SqlType.NAME)) {
            return null;
        }
        Integer characters = maxCharacters(type);
        return characters == null ? MAX_TEXT_BYTES : characters * MAX_BYTES_PER_CHARACTER;
    }

    static @Nullable Integer precision(SqlType type) {
        if (type.isArray() || type.isDomain()) {
            return null;
        }
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> type.length() * Byte.SIZE;
            case FLOAT4 -> Float.PRECISION;
            case FLOAT8 -> Double.PRECISION;
            case NUMERIC -> type.typmod() < 0 ? null : (type.typmod() - TYPMOD_OFFSET) >> 16;
            default -> null;
        };
    }

    static @Nullable Integer radix(SqlType type) {
        if (type.is(SqlType.NUMERIC)) {
            return 10;
        }
        return precision(type) == null ? null : 2;
    }

    static @Nullable Integer scale(SqlType type) {
        if (type.isInteger()) {
            return 0;
        }
        return type.is(SqlType.NUMERIC) && type.typmod() >= 0
                ? (type.typmod() - TYPMOD_OFFSET) & 0xffff
                : null;
    }

    static @Nullable Integer fractionDigits(SqlType type) {
        if (type.isArray()) {
            return null;
        }
        return switch (type.kind()) {
            case DATE -> 0;
            case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ, INTERVAL ->
                    Math.min(type.typmod() & 0xffff, MAX_FRACTION_DIGITS);
            default -> null;
        };
    }

    static @Nullable String intervalFields(SqlType type) {
        String prefix = "interval ";
        return type.is(SqlType.INTERVAL) && type.format().startsWith(prefix)
                ? type.format().substring(prefix.length()).toUpperCase(Locale.ROOT)
                : null;
    }
}
