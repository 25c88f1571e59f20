package io.capstan.postgres;

import io.capstan.sql.error.SqlState;

/// The messages that a client may send after the start-up.
enum MessageType {
    QUERY,
    PARSE,
    BIND,
    DESCRIBE,
    EXECUTE,
    CLOSE,
    FLUSH,
    SYNC,
    COPY_DATA,
    COPY_DONE,
    COPY_FAIL,
    FUNCTION_CALL,
    TERMINATE;

    static MessageType of(int code) {
        return switch (code) {
            case 'Q' -> QUERY;
            case 'P' -> PARSE;
            case 'B' -> BIND;
            case 'D' -> DESCRIBE;
            case 'E' -> EXECUTE;
            case 'C' -> CLOSE;
            case 'H' -> FLUSH;
            case 'S' -> SYNC;
            case 'd' -> COPY_DATA;
            case 'c' -> COPY_DONE;
            case 'f' -> COPY_FAIL;
            case 'F' -> FUNCTION_CALL;
            case 'X' -> TERMINATE;
            default ->
                    throw new FatalError(
                            SqlState.PROTOCOL_VIOLATION, "invalid frontend message type " + code);
        };
    }

    /// Whether the body is read outside `COPY`. Other bodies are skipped.
    boolean needsBody() {
        return switch (this) {
            case QUERY, PARSE, BIND, DESCRIBE, EXECUTE, CLOSE, FUNCTION_CALL -> true;
            case FLUSH, SYNC, COPY_DATA, COPY_DONE, COPY_FAIL, TERMINATE -> false;
        };
    }

    /// Whether the answer ends with ReadyForQuery, also after an error.
    boolean endsCycle() {
        return this == QUERY || this == SYNC || this == FUNCTION_CALL;
    }
}
