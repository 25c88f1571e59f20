package io.capstan.sql.function;

import io.capstan.sql.type.TypeContext;

/// What functions need from the session that runs them.
public interface FunctionContext extends TypeContext {
    long statementUnixMicros();

    long clockUnixMicros();

    long randomLong();

    /// Gives functions that higher layers define their own view of the session.
    <T> T service(Class<T> type);
}
