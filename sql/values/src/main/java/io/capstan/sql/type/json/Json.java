package io.capstan.sql.type.json;

import java.math.BigDecimal;

/// A `jsonb` value. No document is deeper than [#MAX_DEPTH], so code may walk it recursively, and
/// none is larger than [#MAX_HEAP_BYTES]. Stored documents must stay readable: never lower either.
public sealed interface Json
        permits Json.Null, Json.Bool, Json.Numeric, Json.Text, JsonArray, JsonObject {
    int MAX_DEPTH = 200;
    long MAX_HEAP_BYTES = 256 << 20;

    /// The estimated heap of a value or a key without its characters.
    int NODE_BYTES = 48;

    /// JSON's `null`, which is not SQL's NULL.
    record Null() implements Json {}

    /// `true` or `false`.
    record Bool(boolean value) implements Json {}

    /// A number, which keeps its scale.
    record Numeric(BigDecimal value) implements Json {}

    /// A string, with its escapes resolved.
    record Text(String value) implements Json {}

    default String typeName() {
        return switch (this) {
            case Null _ -> "null";
            case Bool _ -> "boolean";
            case Numeric _ -> "number";
            case Text _ -> "string";
            case JsonArray _ -> "array";
            case JsonObject _ -> "object";
        };
    }

    default boolean isScalar() {
        return depth() == 0;
    }

    /// The levels of arrays and objects.
    default int depth() {
        return 0;
    }

    default long sizeBytes() {
        if (this instanceof Text(String text)) return NODE_BYTES + 2L * text.length();
        if (this instanceof Numeric(BigDecimal number))
            return NODE_BYTES + 2L * Math.max(number.precision(), number.scale());
        return NODE_BYTES;
    }
}
