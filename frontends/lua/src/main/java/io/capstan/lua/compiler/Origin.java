package io.capstan.lua.compiler;

/// The variable that an operand was read from, such as `local 'x'`.
public record Origin(String kind, String name) {
    public static final Origin UNKNOWN = new Origin("", "?");

    /// Names an operand of the wrong type: "local 'x' (a nil value)".
    public String describe(String type) {
        String value = "a " + type + " value";
        return kind.isEmpty() ? value : kind + " '" + name + "' (" + value + ")";
    }
}
