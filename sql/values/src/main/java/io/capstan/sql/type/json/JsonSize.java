package io.capstan.sql.type.json;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Collection;

/// The depth and estimated heap of an array or an object, which are always within the limits.
public record JsonSize(int depth, long bytes) {
    public JsonSize {
        check(depth, bytes);
    }

    static JsonSize of(Collection<String> keys, Collection<Json> values) {
        int depth = 0;
        long bytes = Json.NODE_BYTES;
        for (String key : keys) bytes += Json.NODE_BYTES + 2L * key.length();
        for (Json value : values) {
            depth = Math.max(depth, value.depth());
            bytes += value.sizeBytes();
        }
        return new JsonSize(depth + 1, bytes);
    }

    public static void check(int depth, long bytes) {
        if (depth > Json.MAX_DEPTH)
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "JSON value is nested more than " + Json.MAX_DEPTH + " levels deep");
        if (bytes > Json.MAX_HEAP_BYTES)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "JSON value needs more than " + Json.MAX_HEAP_BYTES + " bytes of memory");
    }
}
