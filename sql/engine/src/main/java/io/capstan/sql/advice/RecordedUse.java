package io.capstan.sql.advice;

/// A statement of `pg_stat_statements`, without its constants.
public record RecordedUse(String text, ColumnUses uses) {}
