package io.capstan.cli.sql;

import io.capstan.cli.common.ServerOptions;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sqlstore.change.SqlTableName;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/// Copies a table from one database into a new table of another, in one transaction: its columns,
/// rows, sequences, checks, keys, indexes, row security and large objects.
public final class TableTransfer implements AutoCloseable {
    /// Values keep all digits, and no row is hidden silently.
    private static final String SETTINGS =
            "SET row_security = off; SET extra_float_digits = 3; SET IntervalStyle = postgres; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0";

    /// `omitted` has statements that would add the table's foreign keys and triggers.
    public record Result(long rows, List<String> omitted) {}

    private final SqlUrl url;
    private final Properties login;
    private final SqlTableName name;
    private final ShellConnection target;

    public TableTransfer(
            ServerOptions server, Optional<String> sqlUrl, String database, SqlTableName name)
            throws SQLException {
        this.name = name;
        try {
            url =
                    sqlUrl.map(SqlUrl::parse)
                            .orElseGet(() -> SqlUrl.ofNodes(server.addresses()))
                            .withDatabase(database);
        } catch (IllegalArgumentException _) {
            throw server.usage("--url takes a URL such as postgresql://127.0.0.1:7432");
        }
        login =
                server.credentials()
                        .map(its ->
                                ShellSocketFactory.properties(
                                        server.certificates().orElseThrow(), its))
                        .orElseGet(Properties::new);
        target = new ShellConnection(url, login);
    }

    public SqlTableName name() {
        return name;
    }

    /// Also finds a missing schema or grant, before the long work.
    public void requireFreeName() throws SQLException {
        run(target, "BEGIN; CREATE TABLE " + name + " (id int); ROLLBACK");
    }

    /// `catalog` is that of the source.
    public Result from(
            String database, SqlCatalog catalog, TableDefinition table, Consumer<String> warnings)
            throws SQLException {
        try (var source = new ShellConnection(url.withDatabase(database), login)) {
            // Definitions then name their schemas. The target keeps its path for the functions of
            // checks.
            run(source, SETTINGS + "; SET search_path = pg_catalog");
            run(target, SETTINGS);
            var script = new TableScript(source, target, catalog, table, name);
            List<String> omitted = script.foreignKeysAndTriggers();
            List<String> before = script.beforeRows();
            List<String> after = script.afterRows();
            run(target, "BEGIN");
            for (String statement : before) run(target, statement);
            long rows =
                    copy(
                            source.copyManager().copyOut(script.copyOut()),
                            target.copyManager().copyIn(script.copyIn()));
            for (String statement : after) run(target, statement);
            for (String statement : script.revocations()) run(target, statement);
            createPolicies(script.policies(), warnings);
            for (String oid : script.largeObjects())
                if (!new LargeObjectTransfer(source, target).copy(oid))
                    warnings.accept(
                            "large object "
                                    + oid
                                    + " keeps its present content, which differs from the saved one; --into another database gets that");
            run(target, "COMMIT");
            return new Result(rows, omitted);
        }
    }

    /// All or none: without a restrictive policy, the others would show too much.
    private void createPolicies(List<String> policies, Consumer<String> warnings)
            throws SQLException {
        if (policies.isEmpty()) return;
        run(target, "SAVEPOINT policies");
        try {
            for (String policy : policies) run(target, policy);
        } catch (SQLException refused) {
            run(target, "ROLLBACK TO policies");
            warnings.accept(
                    "the table gets no policies, so its row security hides all rows: "
                            + refused.getMessage()
                            + ". Adapt and run:\n  "
                            + String.join(";\n  ", policies)
                            + ";");
        }
    }

    private static long copy(CopyOut out, CopyIn in) throws SQLException {
        try {
            for (byte[] row = out.readFromCopy(); row != null; row = out.readFromCopy())
                in.writeToCopy(row, 0, row.length);
            return in.endCopy();
        } finally {
            if (in.isActive()) in.cancelCopy();
        }
    }

    public void dropDatabase(String database) throws SQLException {
        try (var other = new ShellConnection(url, login)) {
            run(other, "DROP DATABASE IF EXISTS " + database);
        }
    }

    private static void run(ShellConnection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        target.close();
    }
}
