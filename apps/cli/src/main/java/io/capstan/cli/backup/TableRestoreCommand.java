package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.UndoHolds;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.Trait;
import io.capstan.core.time.HybridTime;
import io.capstan.node.Protocols;
import io.capstan.server.local.TemporaryFolders;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
    @Mixin private RestoreConsent consent = new RestoreConsent();
    @Mixin private UndoOptions undo = new UndoOptions();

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

    @Option(
            names = "--skip-placement",
            description =
                    "Create tables without their placements, leader preferences and directory entries.")
    private boolean skipPlacement;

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
        requireRestorable(client);
        Path folder = TemporaryFolders.create("restore");
        BackupLocation target = new DirectoryLocation(folder);
        Progress progress = rate.progress(terminal);
        RestoreJob job = null;
        try {
            Manifest past = copyPast(client, target);
            job = RestoreJob.prepare(client, target, past.tables(), options(), progress);

            past.gaps().forEach(gap -> terminal.err().println("warning: " + gap.text()));
            job.warnings().forEach(text -> terminal.err().println("warning: " + text));
            if (newName.isEmpty())
                consent.require(RateOption.showing(progress, terminal, job::preview), terminal);
            run(job, folder, progress);
            terminal.out()
                    .printf(
                            "restored %s, %s changed%n",
                            BackupText.summary(past),
                            BackupText.count(job.changes().rows(), "row"));
            return ExitCode.OK;
        } finally {
            if (job == null || !job.isIncomplete())
                TemporaryFolders.remove(folder, terminal.complaintsOf(COMMAND));
        }
    }

    private void run(RestoreJob job, Path folder, Progress progress) throws IOException {
        TemporaryFolders.keep(folder);
        terminal.err()
                .printf(
                        "note: if interrupted, continue with: capstan backup restore %s %s%n",
                        folder,
                        newName.map(other -> "--rename " + name + "=" + other)
                                        .orElse("--replace --nontransactional keep")
                                + (skipPlacement ? " --skip-placement" : ""));
        var _ =
                RateOption.showing(
                        progress,
                        terminal,
                        () -> undo.run(job, Optional.empty(), new LocationOptions(), terminal));
    }

    private RestoreOptions options() {
        return new RestoreOptions(
                Map.of(name, newName.orElse(name)),
                Optional.empty(),
                Optional.empty(),
                newName.isEmpty(),
                skipPlacement,
                Protocols.REGISTRY,
                NontransactionalRows.KEEP,
                HybridTime.ofMillis(at.toEpochMilli()));
    }

    private void requireRestorable(CapstanClient client) {
        BackupCommand.refuseOneSqlTable(server, name);
        if (name.endsWith(".*")
                || name.endsWith(":*")
                || client.tables().stream()
                        .anyMatch(
                                table -> table.name().equals(name) && table.gateway().isPresent()))
            throw new BackupException(
                    "%s belongs to a gateway, whose tables go back only together; restore a backup",
                    name);
        newName.ifPresent(other -> RestoreOptions.checkName(name, other));
        for (TableEntry table : client.tables()) {
            if (newName.equals(Optional.of(table.name())))
                throw new BackupException("table %s exists; give --as a new name", table.name());
            if (!table.name().equals(name)) continue;
            if (!table.policy().has(Trait.TRANSACTIONS))
                throw new BackupException(
                        "table %s has replication=%s and keeps no old versions; restore a"
                                + " backup",
                        name, table.policy().replication());
            requireWithinVersionAge(
                    new UndoHolds(client).oldest(table), table.policy().versionAge());
        }
    }

    private void requireWithinVersionAge(Instant oldest, Duration versionAge) {
        if (at.isBefore(oldest))
            throw new BackupException(
                    "%s is beyond the version_age=%s of %s, so nothing was changed; name a time"
                            + " after %s, or restore a backup",
                    at.truncatedTo(ChronoUnit.MILLIS), Durations.format(versionAge), name, oldest);
    }

    /// Not throttled, because the versions are about to expire.
    private Manifest copyPast(CapstanClient client, BackupLocation target) {
        return new RateOption()
                .withProgress(
                        terminal,
                        progress ->
                                new BackupJob(client, target, progress)
                                        .run(
                                                new TableSelection(List.of(name)),
                                                Optional.empty(),
                                                Optional.of(at.truncatedTo(ChronoUnit.MILLIS))));
    }
}
