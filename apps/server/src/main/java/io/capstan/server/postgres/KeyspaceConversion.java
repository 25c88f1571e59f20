package io.capstan.server.postgres;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.request.ErrorCode;
import io.capstan.node.Protocols;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.Engine;
import io.capstan.sql.table.transaction.SpareValues;
import io.capstan.sqlstore.ClusterStore;
import io.capstan.sqlstore.Keyspaces;
import io.capstan.sqlstore.SqlTableNames;
import io.capstan.sqlstore.VersionCopies;
import io.capstan.sqlstore.change.FeedPages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs `ALTER TABLE … SET` for the SQL table that a keyspace holds, in the caller's process and
/// with its client's rights. So `capstan table alter` can change the tables that only SQL can copy.
public final class KeyspaceConversion {
    private KeyspaceConversion() {}

    /// Returns the name of the table's new keyspace, or throws the statement's `SqlException`.
    public static String run(
            CapstanClient client,
            String keyspace,
            Map<String, String> options,
            Consumer<String> notices) {
        String database = KeyspaceNames.databaseOf(keyspace).orElseThrow();
        SqlCatalog catalog = SqlTableNames.catalog(client, database, ReadOptions.DEFAULT);
        TableDefinition table =
                catalog.tables().stream()
                        .filter(each -> each.storage().keyspace().name().equals(keyspace))
                        .findFirst()
                        .orElseThrow(() ->
                                CapstanException.refused(
                                        ErrorCode.ALTER_REFUSED,
                                        "no SQL table uses "
                                                + keyspace
                                                + " any more; see capstan table list"));
        String statement =
                "ALTER TABLE %s.%s SET (%s)"
                        .formatted(
                                Identifiers.quote(catalog.schema(table.schemaOid()).name()),
                                Identifiers.quote(table.name()),
                                options.entrySet().stream()
                                        .map(each ->
                                                each.getKey()
                                                        + " = "
                                                        + Identifiers.quoteLiteral(each.getValue()))
                                        .collect(Collectors.joining(", ")));
        notices.accept("running " + statement + "; an interruption cancels it");
        execute(client, database, statement, notices);
        return SqlTableNames.catalog(client, database, ReadOptions.DEFAULT)
                .table(table.oid())
                .storage()
                .keyspace()
                .name();
    }

    private static void execute(
            CapstanClient client, String database, String statement, Consumer<String> notices) {
        var environment =
                new SystemEnvironment(
                        SqlMemory.UNLIMITED,
                        new FeedPages(client),
                        Optional.empty(),
                        Map.of(),
                        List::of,
                        SpareValues.File.NONE);
        var keyspaces = new Keyspaces(client, Protocols.REGISTRY);
        var store = new ClusterStore(client, keyspaces, VersionCopies.of(client), () -> {});
        SqlSession session =
                new Engine(environment, environment)
                        .open(
                                store,
                                new OpenSessionRequest(
                                        RoleGraph.FIRST,
                                        database,
                                        Map.of("statement_timeout", "0"),
                                        0),
                                new SilentClient(
                                        () -> false, notice -> notices.accept(notice.message())));
        try {
            var _ = session.parse(statement).getFirst().prepareOnce().bind(new Object[0]).next();
            session.sync();
        } finally {
            session.close();
            keyspaces.giveLeasesBack();
        }
    }
}
