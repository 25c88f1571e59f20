package io.capstan.sql.syntax;

import org.jspecify.annotations.Nullable;

/// One item of a select list or of RETURNING.
public record SelectItem(Expr expr, @Nullable String alias, int position) {}
