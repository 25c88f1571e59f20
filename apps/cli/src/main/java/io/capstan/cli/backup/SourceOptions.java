package io.capstan.cli.backup;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.DamagedFileException;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.log.Moment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.cli.common.ProgressLine;
import io.capstan.cli.common.TemporaryFolders;
import io.capstan.cli.common.Terminal;
import io.capstan.core.time.HybridTime;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Chooses what a command reads from a target: a backup, or a moment of a continuous backup.
final class SourceOptions extends LocationOptions {
    private static final long USUAL_LAG_MILLIS = 15_000;

    /// `damage` is what is wrong with manifests that it does without. `scratch` is for temporary
    /// files.
    record Source(
            Manifest manifest,
            BackupLocation files,
            BackupLocation scratch,
            List<String> damage,
            boolean isMoment) {
        /// What a moment lacks altogether. A partial backup only warns, because it said so when it
        /// was taken.
        List<String> missing() {
            return manifest.gaps().stream()
                    .filter(gap -> isMoment && gap.isLeftOut())
                    .map(Gap::text)
                    .toList();
        }
    }

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "The backup (default: the latest backup or moment).")
    private String id = Backups.LATEST;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "A moment of a continuous backup: " + TimeConverter.FORMS + ".")
    private Optional<Instant> at = Optional.empty();

    int withSource(Terminal terminal, TableSelection selection, ToIntFunction<Source> action) {
        return withLocation(
                terminal,
                target -> {
                    Path folder = createFolder();
                    try {
                        return action.applyAsInt(
                                open(
                                        terminal,
                                        target,
                                        withKeys(new DirectoryLocation(folder)),
                                        selection));
                    } finally {
                        TemporaryFolders.remove(folder, "capstan backup", terminal);
                    }
                });
    }

    private static Path createFolder() {
        try {
            return TemporaryFolders.create("restore");
        } catch (IOException e) {
            throw new BackupException("cannot use the temporary folder: %s", IoErrorText.of(e));
        }
    }

    private Source open(
            Terminal terminal,
            BackupLocation target,
            BackupLocation scratch,
            TableSelection selection) {
        var backups = new Backups(target);
        Optional<String> named = Optional.of(id).filter(text -> !text.equals(Backups.LATEST));
        try (var _ = new ProgressLine(() -> "reading the backup and its log", terminal.err())) {
            Optional<HybridTime> time =
                    at.map(Moment::of)
                            .or(() -> named.isPresent() ? Optional.empty() : latestMoment(backups));
            if (at.isEmpty()) time.ifPresent(latest -> warnIfLogGoesOn(target, latest, terminal));
            if (time.isEmpty()) {
                Backups.Folder folder = backups.find(id);
                return new Source(
                        folder.requireManifest(), target, scratch, folder.damage(), false);
            }
            Moment moment =
                    Moment.open(
                            target,
                            scratch,
                            time.get(),
                            selection,
                            named.map(base -> backups.find(base).requireManifest()));
            return new Source(moment.manifest(), moment.files(), scratch, moment.damage(), true);
        } catch (DamagedFileException e) {
            throw new BackupException(
                    "%s; nothing was changed. Name an earlier time with --at, or the id of another backup",
                    e.getMessage());
        }
    }

    private static void warnIfLogGoesOn(
            BackupLocation target, HybridTime latest, Terminal terminal) {
        var log = new ChangeLog(target);
        HybridTime end = log.read(log.newest().orElseThrow()).until();
        if (end.isAfter(latest.plusMillis(USUAL_LAG_MILLIS)))
            terminal.err()
                    .printf(
                            "warning: the log goes on until %s, but lacks some table after %s; --at with --table may restore the others later%n",
                            Moment.text(end), Moment.text(latest));
    }

    /// A backup that somebody took by hand may be newer than a log that has stopped.
    private static Optional<HybridTime> latestMoment(Backups backups) {
        return Moment.latest(backups.target())
                .filter(time ->
                        backups.find(Backups.LATEST)
                                .manifest()
                                .filter(backup ->
                                        !backup.isScheduled() && backup.time().isAfter(time))
                                .isEmpty());
    }
}
