package io.capstan.sql.routine;

import org.jspecify.annotations.Nullable;

/// The compiled body of a function or procedure. It belongs to one session.
public interface RoutineBody {
    /// Runs it with the arguments that a call passes. A set goes to `results`.
    @Nullable Object call(
            RoutineSession session, @Nullable Object[] arguments, @Nullable ResultSet results);
}
