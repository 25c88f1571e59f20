package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TemporaryFolders;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.TableEntry;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan table restore`: a backup of the past into a temporary folder, and a restore from it.
/// Without that copy, the old versions could expire while the table is half restored.
@Command(
        name = "restore",
        description = "Sets a table back to an earlier time within its version_age.",
        mixinStandardHelpOptions = true)
public final class TableRestoreCommand implements Callable<Integer> {
    private static final String COMMAND = "capstan table restore";

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private RateOption rate = new RateOption();

    @Parameters(paramLabel = "NAME", description = "The table; sql.NAME is a SQL database.")
    private String name = "";

    @Option(
            names = "--at",
            required = true,
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "As in " + TimeConverter.FORMS + ".")
    private Instant at = Instant.EPOCH;

    @Option(
            names = "--as",
            paramLabel = "NEW",
            description = "Leave the table alone, and restore into a new one.")
    private Optional<String> newName = Optional.empty();

    public TableRestoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        return server.withClient(
                terminal,
                client -> {
                    try {
                        return restore(client);
                    } catch (BackupException e) {
                        terminal.err().println(COMMAND + ": " + e.getMessage());
                    } catch (IOException e) {
                        terminal.err()
                                .println(
                                        COMMAND
                                                + ": cannot use the temporary folder: "
                                                + IoErrorText.of(e));
                    }
                    return ExitCode.FAILED;
                });
    }

    private int restore(CapstanClient client) throws IOException {
        requireRestorable(client.tables());
        Path folder = TemporaryFolders.create("restore");
        BackupLocation target = new DirectoryLocation(folder);
        Manifest past = copyPast(client, target, folder);
        TemporaryFolders.keep(folder);
        terminal.err()
                .printf(
                        "note: if interrupted, continue with: capstan backup restore %s %s%n",
                        folder,
                        newName.map(other -> "--rename " + name + "=" + other).orElse("--replace"));
        long changed =
                rate.withProgress(
                        terminal,
                        progress ->
                                RestoreJob.prepare(
                                                client, target, past.tables(), options(), progress)
                                        .run());
        TemporaryFolders.remove(folder, COMMAND, terminal);
        terminal.out()
                .printf(
                        "restored %s, %s changed%n",
                        BackupText.summary(past), BackupText.count(changed, "row"));
        return ExitCode.OK;
    }

    private RestoreOptions options() {
        return new RestoreOptions(
                Map.of(name, newName.orElse(name)),
                Optional.empty(),
                Optional.empty(),
                newName.isEmpty());
    }

    private void requireRestorable(List<TableEntry> tables) {
        newName.ifPresent(other -> RestoreOptions.checkName(name, other));
        for (TableEntry table : tables) {
            if (newName.equals(Optional.of(table.name())))
                throw new BackupException("table %s exists; give --as a new name", table.name());
            if (table.name().equals(name) && table.policy().quorum().isPresent())
                throw new BackupException(
                        "table %s has replication=quorum and keeps no old versions; restore a"
                                + " backup",
                        name);
        }
    }

    /// Not throttled, because the versions are about to expire.
    private Manifest copyPast(CapstanClient client, BackupLocation target, Path folder) {
        try {
            Manifest past =
                    new RateOption()
                            .withProgress(
                                    terminal,
                                    progress ->
                                            new BackupJob(client, target, progress)
                                                    .run(
                                                            new TableSelection(List.of(name)),
                                                            Optional.empty(),
                                                            Optional.of(at)));
            if (past.rows() > 0) return past;
            // A time before the table's creation is more likely a mistake than a wish to empty it.
            throw new BackupException(
                    "table %s had no rows at %s, so nothing was changed; name a later time",
                    name, at);
        } catch (BackupException | CapstanException e) {
            TemporaryFolders.remove(folder, COMMAND, terminal);
            throw e;
        }
    }
}
