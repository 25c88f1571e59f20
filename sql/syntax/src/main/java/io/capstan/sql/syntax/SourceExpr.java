package io.capstan.sql.syntax;

/// An expression with its text, which the schema stores and parses again later.
public record SourceExpr(Expr expr, String text) {}
