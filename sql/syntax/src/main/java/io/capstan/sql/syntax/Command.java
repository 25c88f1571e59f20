package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A utility statement: settings, prepared statements, cursors, COPY, EXPLAIN and maintenance.
///
/// Special spellings become the setting's name (`TIME ZONE` is `timezone`), and the older forms of
/// COPY, EXPLAIN and VACUUM become options (`CSV HEADER` is `format csv, header`).
public sealed interface Command extends Statement {
    /// SET, with the values unquoted. `TO DEFAULT` has no values.
    record Set(String name, List<String> values, boolean local) implements Command {}

    /// RESET; null for ALL.
    record Reset(@Nullable String name) implements Command {}

    /// ALTER DATABASE or ALTER ROLE with a [Set] or [Reset] for later sessions.
    ///
    /// @param role null for all roles, empty for the session's user
    /// @param database null for all databases
    /// @param fromCurrent whether the [Set] takes the session's value
    record StoreSetting(
            String tag,
            @Nullable String role,
            @Nullable String database,
            Command change,
            boolean fromCurrent)
            implements Command {}

    /// SHOW; null for ALL.
    record Show(@Nullable String name) implements Command {}

    /// DISCARD.
    record Discard(DiscardTarget target) implements Command {}

    /// PREPARE of a [Query] or [Dml].
    record Prepare(String name, List<TypeName> parameterTypes, Statement statement)
            implements Command {}

    /// EXECUTE.
    record Execute(String name, List<Expr> arguments) implements Command {}

    /// DEALLOCATE; null for ALL.
    record Deallocate(@Nullable String name) implements Command {}

    /// EXPLAIN.
    record Explain(Statement statement, List<Option> options) implements Command {}

    /// COPY ... FROM STDIN.
    record CopyFrom(
            QualifiedName table, List<String> columns, List<Option> options, @Nullable Expr where)
            implements Command {}

    /// COPY ... TO STDOUT of a [Query] or [Dml].
    record CopyTo(Statement source, List<Option> options) implements Command {}

    /// COPY ... TO STDOUT of a table. `columns` is empty if the statement names none.
    record CopyTableTo(QualifiedName table, List<String> columns, List<Option> options)
            implements Command {}

    /// LOCK TABLE; `waits` is false with NOWAIT.
    record Lock(List<QualifiedName> tables, TableLockMode mode, boolean waits) implements Command {}

    /// VACUUM.
    record Vacuum(List<AnalyzedTable> tables, List<Option> options) implements Command {}

    /// A table of VACUUM or ANALYZE, with the columns that the statement names.
    record AnalyzedTable(QualifiedName name, List<String> columns) {}

    /// CHECKPOINT.
    record Checkpoint() implements Command {}

    /// `CREATE TABLE ... AS EXECUTE`. The query of `table` is only a placeholder.
    record CreateTableAsExecute(Ddl.CreateTableAs table, Execute execute) implements Command {}

    /// CHECK TABLE, or without tables CHECK DATABASE.
    record Check(List<QualifiedName> tables, boolean verbose) implements Command {}

    /// ALTER TABLE or ALTER INDEX with SPLIT AT.
    record Split(Ddl.ObjectKind kind, QualifiedName name, Query rows) implements Command {}

    /// SHOW RANGES FROM TABLE or INDEX.
    record ShowRanges(Ddl.ObjectKind kind, QualifiedName name) implements Command {}

    /// ANALYZE.
    record Analyze(List<AnalyzedTable> tables, List<Option> options) implements Command {}

    /// DECLARE.
    record DeclareCursor(String name, Query query, CursorOptions options, String text)
            implements Command {}

    /// FETCH or MOVE. ALL is the count `Long.MAX_VALUE`, or its negative.
    record Fetch(String cursor, FetchDirection direction, long count, boolean move)
            implements Command {}

    /// CLOSE; null for ALL.
    record CloseCursor(@Nullable String name) implements Command {}

    /// DO.
    record Do(String body, String language) implements Command {}

    /// CALL.
    record Call(Expr.FunctionCall procedure) implements Command {}

    /// LISTEN.
    record Listen(String channel) implements Command {}

    /// UNLISTEN; null for `*`.
    record Unlisten(@Nullable String channel) implements Command {}

    /// NOTIFY.
    record Notify(String channel, String payload) implements Command {}

    /// A statement that uses a feature of PostgreSQL which Capstan lacks. It fails with 0A000 when
    /// its turn comes, so the statements before it in the same text still run.
    record Unsupported(String feature, int position) implements Command {}

    /// A change of the cluster's roles, which no transaction includes.
    record ChangeRoles(RoleStatement statement) implements Command {}

    /// What DISCARD removes.
    enum DiscardTarget {
        ALL,
        PLANS,
        SEQUENCES,
        TEMP
    }

    /// GRANT or REVOKE. Large objects are no part of the catalog, so this is no schema change.
    record GrantOnLargeObjects(
            AccessDdl.Change change, List<Long> oids, @Nullable RoleName grantedBy)
            implements Command {}

    /// ALTER LARGE OBJECT.
    record SetLargeObjectOwner(long oid, RoleName owner) implements Command {}
}
