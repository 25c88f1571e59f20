package io.capstan.cql.error;

/// The error codes of the native protocol.
public enum ErrorKind {
    SERVER(0x0000),
    PROTOCOL(0x000A),
    BAD_CREDENTIALS(0x0100),
    UNAVAILABLE(0x1000),
    OVERLOADED(0x1001),
    TRUNCATE(0x1003),
    WRITE_TIMEOUT(0x1100),
    READ_TIMEOUT(0x1200),
    FUNCTION_FAILURE(0x1400),
    SYNTAX(0x2000),
    UNAUTHORIZED(0x2100),
    INVALID(0x2200),
    CONFIGURATION(0x2300),
    ALREADY_EXISTS(0x2400),
    UNPREPARED(0x2500);

    private final int code;

    ErrorKind(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
