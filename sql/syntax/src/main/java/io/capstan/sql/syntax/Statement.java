package io.capstan.sql.syntax;

/// One SQL statement.
public sealed interface Statement permits Query, Dml, Ddl, TransactionControl, Command {}
