package io.capstan.sql.binder;

import io.capstan.sql.syntax.Statement;

/// Binds INSERT, UPDATE and DELETE inside WITH, which this package does not know.
@FunctionalInterface
public interface ModificationBinder {
    WriteInWith bind(Statement dml, StatementBinder binder);
}
