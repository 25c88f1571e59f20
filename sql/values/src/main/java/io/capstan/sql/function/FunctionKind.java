package io.capstan.sql.function;

/// How a function is run; each kind has its own method in [ResolvedCall].
public enum FunctionKind {
    SCALAR,
    AGGREGATE,
    WINDOW,
    SET_RETURNING
}
