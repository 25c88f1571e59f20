package io.capstan.sqlsim.program;

import java.util.List;

/// A small application beside [Bookkeeping]. Each node has one client of it.
public interface SideProgram {
    String database();

    /// Each statement is a transaction, and may be repeated.
    List<String> schema();

    void run(SqlAttempt attempt, int place);

    /// Call it when all sides are idle.
    void audit(SqlAttempt attempt);

    /// Removes what the audit of [Bookkeeping] could not read.
    default List<String> cleanUp() {
        return List.of();
    }
}
