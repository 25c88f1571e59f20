package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.type.TypeContext;

/// What functions need from the session that runs them.
public interface FunctionContext extends TypeContext {
    long statementUnixMicros();

    long clockUnixMicros();

    long randomLong();

    /// The numbers of `random()` once `setseed` has been called.
    default SeededRandom seededRandom() {
        return new SeededRandom();
    }

    /// Equal for as long as no setting changes. Stable functions may read any setting.
    default Object settingsState() {
        return "";
    }

    /// Called before a function runs. On the event loop, it lets only cheap ones pass.
    default void beforeCall(FunctionDefinition function) {}

    default RoutineCalls routines() {
        throw SqlException.unsupported("calling a user's function outside a session");
    }

    /// Gives functions that higher layers define their own view of the session.
    <T> T service(Class<T> type);
}
