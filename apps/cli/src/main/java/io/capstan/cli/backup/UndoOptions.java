package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.Undo;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.cli.common.TemporaryFolders;
import io.capstan.cli.common.Terminal;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where a restore in place saves the rows that no old version will have, and the commands that it
/// prints to undo itself.
final class UndoOptions {
    @Option(
            names = "--undo-to",
            paramLabel = "FOLDER",
            description =
                    "Where rows without old versions are saved before they are replaced (default: the backup's target if it is writable, else a temporary folder).")
    private @Nullable Path folder;

    @Option(names = "--no-undo", description = "Replace such rows without saving them.")
    private boolean givesUp;

    private String place = "";

    /// `target` is the one that `access` has opened, if any.
    long run(
            RestoreJob job,
            Optional<BackupLocation> target,
            LocationOptions access,
            Terminal terminal) {
        Supplier<BackupLocation> open =
                () -> {
                    BackupLocation chosen =
                            target.filter(its -> folder == null && isWritable(its))
                                    .orElseGet(() ->
                                            access.withKeys(
                                                    new DirectoryLocation(
                                                            folder != null
                                                                    ? folder
                                                                    : temporaryFolder())));
                    place = chosen.toString();
                    return chosen;
                };
        return job.run(
                Optional.of(open).filter(_ -> !givesUp), undo -> print(undo, access, terminal));
    }

    private static boolean isWritable(BackupLocation target) {
        try {
            target.requireWritable(new Random().nextLong());
            return true;
        } catch (BackupException _) {
            return false;
        }
    }

    private static Path temporaryFolder() {
        try {
            Path created = TemporaryFolders.create("undo");
            TemporaryFolders.keep(created);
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
                                BackupText.argument(place),
                                backup.id(),
                                access.arguments());
            }
        }
        terminal.out().flush();
    }
}
