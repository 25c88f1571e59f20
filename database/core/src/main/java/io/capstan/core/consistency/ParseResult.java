package io.capstan.core.consistency;

/// The result of parsing user input: the value, or a message that says what is wrong and how to
/// correct it.
@SuppressWarnings("deprecation") // its first name is an interface of it
public sealed interface ParseResult<T> extends Parsed<T> {
    record Value<T>(T value) implements ParseResult<T>, Parsed.Value<T> {}

    record Invalid<T>(String message) implements ParseResult<T>, Parsed.Mistake<T> {}
}
