package io.capstan.cql.type;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The types without parts, with their numbers in the native protocol.
public enum Scalar implements CqlType {
    ASCII(1, 0),
    BIGINT(2, 8),
    BLOB(3, 0),
    BOOLEAN(4, 1),
    COUNTER(5, 8),
    DECIMAL(6, 0),
    DOUBLE(7, 8),
    FLOAT(8, 4),
    INT(9, 4),
    TIMESTAMP(11, 8),
    UUID(12, 16),
    TEXT(13, 0),
    VARINT(14, 0),
    TIMEUUID(15, 16),
    INET(16, 0),
    DATE(17, 4),
    TIME(18, 8),
    SMALLINT(19, 2),
    TINYINT(20, 1),
    DURATION(21, 0);

    private final int id;
    private final int width;

    Scalar(int id, int width) {
        this.id = id;
        this.width = width;
    }

    public static @Nullable Scalar named(String name) {
        if (name.equals("varchar")) return TEXT;
        for (Scalar scalar : values()) if (scalar.toString().equals(name)) return scalar;
        return null;
    }

    public int id() {
        return id;
    }

    /// The length of every value that is not empty, or 0 if it varies.
    public int width() {
        return width;
    }

    public boolean isText() {
        return this == TEXT || this == ASCII;
    }

    public boolean isInteger() {
        return this == TINYINT
                || this == SMALLINT
                || this == INT
                || this == BIGINT
                || this == COUNTER
                || this == VARINT;
    }

    public boolean isNumber() {
        return isInteger() || this == FLOAT || this == DOUBLE || this == DECIMAL;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
