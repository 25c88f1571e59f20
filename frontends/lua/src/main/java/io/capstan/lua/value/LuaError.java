package io.capstan.lua.value;

/// An error that a script can catch with `pcall`.
///
/// The code that throws it need not know the position in the script. It names a level of the call
/// stack, and the code that catches it puts that level's position before the message.
public final class LuaError extends RuntimeException {
    /// The level of an error whose value is complete.
    public static final int NO_POSITION = -1;

    private final Object value;
    private final int level;

    public LuaError(Object value, int level) {
        super(value instanceof String text ? text : null, null, false, false);
        this.value = value;
        this.level = level;
    }

    /// An operation of the language failed. The position is that of the running function.
    public static LuaError runtime(String message) {
        return new LuaError(message, 0);
    }

    /// A library function failed. The position is that of its caller.
    public static LuaError library(String message) {
        return new LuaError(message, 1);
    }

    /// An error with exactly this value.
    public static LuaError of(Object value) {
        return new LuaError(value, NO_POSITION);
    }

    public Object value() {
        return value;
    }

    public int level() {
        return level;
    }
}
