package io.capstan.core.consistency;

/// The name that [ParseResult] had at first; programs that use it go on working.
///
/// @deprecated use [ParseResult]
@Deprecated
public sealed interface Parsed<T> permits ParseResult, Parsed.Value, Parsed.Mistake {
    /// [ParseResult.Value].
    sealed interface Value<T> extends Parsed<T> permits ParseResult.Value {
        T value();
    }

    /// [ParseResult.Invalid].
    sealed interface Mistake<T> extends Parsed<T> permits ParseResult.Invalid {
        String message();
    }
}
