package io.capstan.sql.syntax;

/// One item of ORDER BY. Without a NULLS clause, `nullsFirst` equals `descending`.
public record SortKey(Expr expr, boolean descending, boolean nullsFirst) {}
