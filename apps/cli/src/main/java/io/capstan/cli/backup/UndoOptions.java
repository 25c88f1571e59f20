package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.Undo;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.cli.common.Terminal;
import io.capstan.core.ShellWords;
import io.capstan.server.local.TemporaryFolders;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Where a restore in place saves the rows that no old version will have, and the commands that it
/// prints to undo itself.
final class UndoOptions {
    @Option(
            names = "--undo-to",
            paramLabel = "FOLDER",
            description =
                    "Save all present rows there first (default: only those without old versions, in the backup's target if it is writable, else in a temporary folder).")
    private @Nullable Path folder;

    @Option(
            names = "--no-undo",
            description =
                    "Replace rows without saving or holding them, and empty Redis's databases in memory.")
    private boolean givesUp;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    private String place = "";

    /// `target` is the one that `access` has opened, if any.
    long run(
            RestoreJob job,
            Optional<BackupLocation> target,
            LocationOptions access,
            Terminal terminal) {
        job.useThreads(RateOption.THREADS);
        Supplier<BackupLocation> open =
                () -> {
                    BackupLocation chosen =
                            target.filter(its -> folder == null && isWritable(its))
                                    .orElseGet(() ->
                                            access.withKeys(
                                                    new DirectoryLocation(
                                                            folder != null
                                                                    ? folder
                                                                    : temporaryFolder(terminal))));
                    place = chosen.toString();
                    return chosen;
                };
        if (folder != null && givesUp)
            throw new ParameterException(
                    command.commandLine(), "--undo-to and --no-undo exclude each other");
        if (folder != null) job.saveAllForUndo();
        var onSignal =
                new Thread(() -> {
                    if (job.cancel()) terminal.err().println("interrupted; no row was changed");
                });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            return job.run(
                    Optional.of(open).filter(_ -> !givesUp), undo -> print(undo, access, terminal));
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(onSignal);
            } catch (IllegalStateException _) {
                // It is running.
            }
        }
    }

    /// They are no part of the printed command, to which scripts add their own.
    private String connectionOptions() {
        return Stream.of("--server", "--certs", "--user", "--password-file")
                .flatMap(name ->
                        command.findOption(name).originalStringValues().stream()
                                .map(value -> name + " " + ShellWords.quote(value)))
                .collect(Collectors.joining(" "));
    }

    private static boolean isWritable(BackupLocation target) {
        try {
            target.requireWritable(new Random().nextLong());
            return true;
        } catch (BackupException _) {
            return false;
        }
    }

    private static Path temporaryFolder(Terminal terminal) {
        try {
            Path created = TemporaryFolders.create("undo");
            TemporaryFolders.keep(created);
            terminal.err()
                    .println(
                            "warning: the rows for an undo go into the temporary folder "
                                    + created
                                    + "; keep it as long as you may need them, or use --undo-to");
            return created;
        } catch (IOException e) {
            throw new BackupException("cannot use the temporary folder: %s", IoErrorText.of(e));
        }
    }

    /// Before the first change, so that an interrupted restore has printed it too.
    private void print(Undo undo, LocationOptions access, Terminal terminal) {
        // Erases the progress line, which is on the same screen.
        if (Boolean.getBoolean("capstan.terminal.err")) terminal.err().printf("\r\033[K");
        switch (undo) {
            case Undo.FromVersions(UndoPoint point) -> {
                for (String table : point.tables())
                    terminal.out()
                            .printf(
                                    "to undo this within version_age: capstan table restore %s --at %s%n",
                                    table, point.time());
            }
            case Undo.FromBackup(Manifest backup) -> {
                BackupText.warnings(backup, List.of()).forEach(terminal.err()::println);
                terminal.out()
                        .printf(
                                "to undo this for %s: capstan backup restore %s %s --replace%s%n",
                                String.join(", ", BackupText.names(backup)),
                                ShellWords.quote(place),
                                backup.id(),
                                access.arguments());
            }
        }
        terminal.out().flush();
        if (!connectionOptions().isEmpty())
            terminal.err().println("note: add to that command: " + connectionOptions());
    }
}
