package io.capstan.sql.function;

import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the functions that users have defined. The statements in them run inside the session's
/// present statement, and never on the event loop.
public interface RoutineCalls {
    @Nullable Object call(int oid, Arguments arguments);

    /// Calls a set-returning function, which computes all its rows before it returns.
    Iterator<? extends @Nullable Object> rows(int oid, Arguments arguments);

    /// Returns the function's row, converted to the table's row type, or null if it returned NULL.
    @Nullable RecordValue callTrigger(int oid, TriggerCall call);

    /// Every [#callTrigger] must be among such `calls`. What the functions insert may be written
    /// only at their end.
    void callTriggers(Runnable calls);

    /// Runs a read-only query that a built-in function got as text. Returns the types of its
    /// columns.
    List<SqlType> query(String sql, Consumer<@Nullable Object[]> rows);

    /// Compiles a new routine, if `check_function_bodies` allows. Returns the oids of the objects
    /// that a standard body uses.
    List<Integer> validate(int oid);

    /// A SET clause as `name=value`. Without `values` it takes the session's.
    String assignment(String name, List<String> values);
}
