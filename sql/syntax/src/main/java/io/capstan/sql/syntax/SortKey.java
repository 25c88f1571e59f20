package io.capstan.sql.syntax;

/// One item of ORDER BY. Without a NULLS clause, `nullsFirst` equals `descending`.
///
/// @param ignoresCollation whether it names `~<~` or `~>~`
public record SortKey(
        Expr expr, boolean descending, boolean nullsFirst, boolean ignoresCollation) {}
