package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.DatabaseLease;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.TableExtract;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.sql.TableTransfer;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.node.Protocols;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.layout.TemporaryDatabase;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sqlstore.NamedSqlTable;
import io.capstan.sqlstore.change.SqlTableName;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan backup restore-table`. It restores the table in a temporary database, and copies it
/// from there with SQL, so the database that gets it stays open and checks every row.
@Command(
        name = "restore-table",
        description =
                "Restores one SQL table under a name that is free, while its database serves.",
        mixinStandardHelpOptions = true)
final class RestoreTableCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private SourceOptions from = new SourceOptions();
    @Mixin private RateOption rate = new RateOption();

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "The saved database (default: that of --table, else capstan).")
    private String database = "";

    @Option(
            names = "--table",
            required = true,
            paramLabel = "NAME",
            description = "The saved table, written as in SQL or as DATABASE/SCHEMA/TABLE.")
    private String table = "";

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "The new table, written as in SQL (default: the same name).")
    private Optional<String> newName = Optional.empty();

    @Option(
            names = "--into",
            paramLabel = "DATABASE",
            description = "The database that gets it (default: the same).")
    private Optional<String> into = Optional.empty();

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "postgresql://HOST:PORT, if the nodes have other SQL ports than the default.")
    private Optional<String> url = Optional.empty();

    RestoreTableCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (database.isEmpty()) database = SqlPath.databaseOf(table).orElse("capstan");
        table = SqlPath.within(database, table);
        var selection = new TableSelection(List.of(KeyspaceNames.ofDatabase(database)));
        return from.withSource(
                terminal,
                selection,
                source ->
                        server.withClient(terminal, client -> restore(client, source, selection)));
    }

    private int restore(
            CapstanClient client, SourceOptions.Source source, TableSelection selection) {
        // Only the backup knows what a stored table held. Other names are checked before that work.
        Optional<TableExtract> early =
                StoredTableNames.databaseOf(table).map(_ -> extract(source, selection));
        SqlTableName name = SqlTableName.parse(newName.orElse(table));
        try (var copy = new TableTransfer(server, url, into.orElse(database), name)) {
            copy.requireFreeName();
            return restore(client, source, early.orElseGet(() -> extract(source, selection)), copy);
        } catch (SQLException e) {
            throw new BackupException(
                    "cannot restore %s: %s%s",
                    name,
                    e.getMessage(),
                    "08001".equals(e.getSQLState())
                            ? " If SQL has another port, give it with --url."
                            : "");
        }
    }

    private SqlTableName resolveIn(SqlCatalog saved) {
        if (StoredTableNames.databaseOf(table).isPresent())
            table =
                    SqlPath.within(
                            database,
                            TableResolver.sqlPath(table, NamedSqlTable.in(database, saved)));
        return SqlTableName.parse(table);
    }

    private TableExtract extract(SourceOptions.Source source, TableSelection selection) {
        Manifest backup = source.manifest();
        BackupText.warnings(backup, selection.names()).forEach(terminal.err()::println);
        // Tables that a moment lacks stand in it as empty ones.
        List<SavedTable> saved =
                backup.tables().stream()
                        .filter(each -> source.moment().missing().isEmpty() || each.rows() > 0)
                        .toList();
        return TableExtract.of(
                source.files(),
                selection.select(saved, SavedTable::groupName, "backup " + backup.id()),
                selection.names().getFirst(),
                catalog ->
                        resolveIn(catalog)
                                .findIn(catalog)
                                .orElseThrow(() ->
                                        new BackupException(
                                                "database %s had no table %s at %s; name another table, time or backup",
                                                database, table, backup.instant())),
                source.scratch());
    }

    private int restore(
            CapstanClient client,
            SourceOptions.Source source,
            TableExtract extract,
            TableTransfer copy)
            throws SQLException {
        String temporary =
                TemporaryDatabase.NAME_PREFIX
                        + HexFormat.of().toHexDigits((int) client.runtime().randomLong());
        int nodes = client.catalog(ReadOptions.DEFAULT).nodesTakingReplicas();
        boolean fits =
                extract.tables().stream()
                        .allMatch(each ->
                                Integer.parseInt(each.options().getOrDefault("replicas", "3"))
                                        <= nodes);
        var options =
                new RestoreOptions(
                        Map.of(
                                KeyspaceNames.ofDatabase(database),
                                KeyspaceNames.ofDatabase(temporary)),
                        Optional.of(1).filter(_ -> !fits),
                        Optional.empty(),
                        false,
                        false,
                        Protocols.REGISTRY);
        terminal.err()
                .println(
                        "note: if interrupted, clean up with: DROP DATABASE IF EXISTS "
                                + temporary);
        try {
            Progress progress = rate.progress(terminal);
            RestoreJob job =
                    RestoreJob.prepare(
                            client, source.scratch(), extract.tables(), options, progress);
            job.useThreads(RateOption.THREADS);
            job.createDatabases();
            TableTransfer.Result result;
            try (var _ = new DatabaseLease(client, KeyspaceNames.ofDatabase(temporary))) {
                var _ = RateOption.showing(progress, terminal, job::run);
                result =
                        copy.from(
                                temporary,
                                extract.catalog(),
                                extract.table(),
                                text -> terminal.err().println("warning: " + text));
            }
            terminal.out()
                    .printf(
                            "restored %s as %s: %s as of %s%n",
                            table,
                            copy.name(),
                            BackupText.count(result.rows(), "row"),
                            source.manifest().instant());
            terminal.err()
                    .println(
                            "note: the new table is yours, and has no foreign keys, triggers or grants");
            if (!result.omitted().isEmpty())
                terminal.err().println("note: this brings back its foreign keys and triggers:");
            result.omitted().forEach(statement -> terminal.err().println("  " + statement + ";"));
            if (!extract.table().storage().keyspace().transactional())
                terminal.err().println("note: unlike the saved table, it has the default policy");
            return ExitCode.OK;
        } finally {
            dropTemporary(copy, temporary);
        }
    }

    private void dropTemporary(TableTransfer copy, String temporary) {
        try {
            copy.dropDatabase(temporary);
        } catch (SQLException e) {
            terminal.err()
                    .println("warning: database " + temporary + " is left: " + e.getMessage());
        }
    }
}
