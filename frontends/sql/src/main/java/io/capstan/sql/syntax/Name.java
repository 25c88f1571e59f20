package io.capstan.sql.syntax;

/// An identifier that an error may have to point at.
public record Name(String value, int position) {}
