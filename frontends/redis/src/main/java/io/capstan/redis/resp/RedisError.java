package io.capstan.redis.resp;

/// Ends a command with an error reply. A command throws it before it has changed anything.
public final class RedisError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String text;

    /// `text` begins with the code, such as `WRONGTYPE`.
    public RedisError(String text) {
        super(text, null, false, false);
        this.text = text;
    }

    /// An error with the code `ERR`.
    public static RedisError of(String message) {
        return new RedisError("ERR " + message);
    }

    public static RedisError syntax() {
        return of("syntax error");
    }

    public static RedisError notAnInteger() {
        return of("value is not an integer or out of range");
    }

    public static RedisError notAFloat() {
        return of("value is not a valid float");
    }

    public static RedisError noSuchKey() {
        return of("no such key");
    }

    public static RedisError wrongType() {
        return new RedisError("WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static RedisError noMemory() {
        return new RedisError(
                "TRYAGAIN the node has no memory left for large requests; retry later");
    }

    public static RedisError arity(String command) {
        return of("wrong number of arguments for '" + command + "' command");
    }

    public Reply.Failure reply() {
        return new Reply.Failure(text);
    }
}
