package io.capstan.sql.routine;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the body of a function needs of its session.
public interface RoutineSession {
    /// What a statement has done.
    ///
    /// @param rowType null if it has no result set
    /// @param count the rows that it has changed, or else those that it has returned
    /// @param outputArguments for CALL, the position of the argument that each column is for; -1
    ///   for a default
    record Outcome(@Nullable SqlType rowType, long count, List<Integer> outputArguments) {}

    /// A plan that the session has made, and that a body keeps for it.
    interface CachedPlan {}

    CatalogNamespace names();

    StatementContext context();

    /// Leaves the event loop, to compile or to run a statement that is not declared replayable.
    void requireThread();

    /// Fails with 42501 if one of the routines is in a schema that is closed to the user.
    void requireReachable(List<Integer> routineOids);

    /// The memory of the running statement.
    MemoryBudget memory();

    /// The innermost call.
    Frame frame();

    /// Makes this the innermost call. With too many, it fails with 54001.
    void enter(Frame frame);

    void leave();

    /// The value of `PG_CONTEXT`.
    String callStack();

    /// Parses the text of a dynamic statement, if there is memory for its tree.
    List<Statement> parse(String text);

    /// A prepared query, with the values that EXECUTE gives its parameters.
    record PreparedQuery(Query query, List<Constant> arguments) {}

    PreparedQuery preparedQuery(Command.Execute execute);

    /// Runs a statement inside the present one, and adds its first `maxRows` rows to `rows`.
    Outcome run(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows);

    /// Runs `work`, and undoes its effects if it fails. Returns the error, if a handler may catch
    /// it.
    @Nullable SqlException inSubtransaction(Runnable work);

    /// Ends the transaction and begins the next one.
    void endTransaction(boolean commit, boolean chain);

    /// Runs `work` before each [#endTransaction], until the result is run.
    Runnable beforeTransactionEnds(Runnable work);

    void notice(Notice notice);

    /// Null if there is no such setting.
    @Nullable String setting(String name);

    boolean hasCursor(String name);

    String unusedCursorName();
}
