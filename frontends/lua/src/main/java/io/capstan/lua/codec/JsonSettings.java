package io.capstan.lua.codec;

/// The options of `cjson`. A script's changes last until its run ends.
public final class JsonSettings {
    /// How deeply arrays and objects may nest. It bounds the Java stack; more is a Lua error.
    public static final int MAX_DEPTH = 100;

    int encodeDepth = MAX_DEPTH;
    int decodeDepth = MAX_DEPTH;
    int precision = 14;
    boolean encodesInvalidNumbers;
    boolean decodesInvalidNumbers = true;
    boolean keepsBuffer = true;

    /// An array is too sparse if its last index exceeds both `sparseSafe` and `sparseRatio` times
    /// its items. It then becomes an object if `convertsSparse`, and is otherwise an error.
    boolean convertsSparse;

    int sparseRatio = 2;
    int sparseSafe = 10;
}
