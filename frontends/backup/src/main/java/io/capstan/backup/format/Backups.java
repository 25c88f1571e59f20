package io.capstan.backup.format;

import io.capstan.backup.BackupException;
import io.capstan.backup.UnreadableFileException;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.time.HybridTime;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the backups in a target. Their ids begin with their start in UTC, so they sort by age.
public record Backups(BackupLocation target, Series series) {
    /// Each has its own prefix of ids, so only an ordinary backup can be the latest.
    public enum Series {
        ORDINARY(""),
        /// The tables without isolation that got new storage after a scheduled backup.
        SUPPLEMENT("extra-"),
        /// What a restore was about to overwrite.
        UNDO("undo-");

        private final String prefix;

        Series(String prefix) {
            this.prefix = prefix;
        }

        public String newId(HybridTime start, long random) {
            return prefix + Backups.newId(start, random);
        }

        public boolean has(String id) {
            return id.startsWith(prefix) && ID.matcher(id.substring(prefix.length())).matches();
        }
    }

    public Backups(BackupLocation target) {
        this(target, Series.ORDINARY);
    }

    /// Stands for the id of the newest complete backup.
    public static final String LATEST = "latest";

    /// Enough for four million data files; a larger backup fails.
    static final int MAX_MANIFEST_BYTES = 256 << 20;

    private static final int LAST_SUFFIX = 0xffff;
    private static final Pattern ID = Pattern.compile("\\d{8}-\\d{6}\\.\\d{3}-[0-9a-f]{4}");
    private static final DateTimeFormatter ID_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss.SSS-", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// The folder of a backup: its manifest if a copy is intact, and what is wrong with the copies.
    public record Folder(
            String id,
            Optional<Manifest> manifest,
            List<String> damage,
            Optional<UnreadableFileException> obstacle) {
        public Folder(String id, Optional<Manifest> manifest, List<String> damage) {
            this(id, manifest, damage, Optional.empty());
        }

        public static Folder unreadable(String id, BackupException failure) {
            UnreadableFileException why =
                    failure instanceof UnreadableFileException known
                            ? known
                            : new UnreadableFileException(
                                    UnreadableFileException.Reason.REFUSED,
                                    "%s",
                                    failure.getMessage());
            return new Folder(
                    id,
                    Optional.empty(),
                    List.of(String.valueOf(why.getMessage())),
                    Optional.of(why));
        }

        public boolean isUnreadable() {
            return obstacle.isPresent();
        }

        public boolean needsKey() {
            return obstacle.filter(why -> why.reason() == UnreadableFileException.Reason.NEEDS_KEY)
                    .isPresent();
        }

        /// Whether the backup is still running or was interrupted.
        public boolean isIncomplete() {
            return manifest.isEmpty() && damage.isEmpty();
        }

        public Manifest requireManifest() {
            if (isUnreadable()) throw new BackupException("%s", damage.getFirst());
            return manifest.orElseThrow(() ->
                    new BackupException(
                            "%s; use another backup",
                            isIncomplete()
                                    ? id + " is incomplete: it is still running or was interrupted"
                                    : String.join("; ", damage)));
        }
    }

    public static String newId(HybridTime start, long random) {
        return ID_TIME.format(Instant.ofEpochMilli(start.millis()))
                + HexFormat.of().toHexDigits((short) random);
    }

    /// An id for a new backup, which sorts after all others of the same millisecond. There can be
    /// such others, because the time of a snapshot stands still while a shard's clock is ahead.
    public String nextId(HybridTime start, long random) {
        String first = series.newId(start, 0);
        String last = series.newId(start, LAST_SUFFIX);
        int free =
                ids().stream()
                        .filter(id -> id.compareTo(first) >= 0 && id.compareTo(last) <= 0)
                        .mapToInt(
                                id -> HexFormat.fromHexDigits(id, id.length() - 4, id.length()) + 1)
                        .max()
                        .orElse(0);
        if (free > LAST_SUFFIX) return nextId(start.plusMillis(1), random);
        // Chance keeps concurrent backups apart, and three quarters stay free for later ones.
        return series.newId(start, free + Math.floorMod(random, (LAST_SUFFIX - free) / 4 + 1));
    }

    static boolean isId(String text) {
        return Stream.of(Series.values()).anyMatch(each -> each.has(text));
    }

    public static List<String> manifestNames(String id) {
        return List.of(id + "/manifest", id + "/manifest.copy");
    }

    /// All backups, oldest first.
    public Stream<Folder> list() {
        return ids().stream().map(this::open).filter(this::exists);
    }

    /// A bucket with versions may go on listing a folder whose files are all deleted.
    private boolean exists(Folder folder) {
        return !folder.isIncomplete() || !target.files(folder.id()).isEmpty();
    }

    /// For somebody who looks for scheduled backups: it throws if one of those cannot be read now,
    /// and is empty for such a backup by hand.
    public Optional<Manifest> manifestOf(Folder folder) {
        boolean isNeeded =
                folder.isUnreadable()
                        && (series == Series.SUPPLEMENT
                                || target.exists(BackupPlan.fileName(folder.id())));
        if (!isNeeded) return folder.manifest();
        throw new BackupException(
                "%s%s",
                folder.damage().getFirst(),
                folder.needsKey() || series == Series.SUPPLEMENT
                        ? ""
                        : "; or give an earlier backup's id together with --at");
    }

    public Stream<Folder> newestFirst() {
        return ids().reversed().stream().map(this::open);
    }

    /// What is wrong with the manifests of this backup, and with the later ones that began before
    /// `time`.
    public List<String> damageSince(Manifest backup, HybridTime time) {
        return ids().stream()
                .filter(id -> id.compareTo(backup.id()) >= 0 && id.compareTo(newId(time, -1)) <= 0)
                .map(this::open)
                .filter(folder -> !folder.isUnreadable())
                .flatMap(folder ->
                        Stream.concat(
                                folder.damage().stream(),
                                folder.manifest().stream()
                                        .filter(later ->
                                                later.isScheduled()
                                                        && !later.id().equals(backup.id()))
                                        .flatMap(later -> missingFiles(later).stream())
                                        .map(name -> name + " is damaged: it is missing")))
                .toList();
    }

    /// The backup with this id, or [#LATEST].
    public Folder find(String id) {
        if (id.equals(LATEST))
            return newestFirst()
                    .filter(folder -> !folder.isIncomplete())
                    .findFirst()
                    .orElseThrow(() ->
                            new BackupException(
                                    "%s has no complete backup; name the target that `backup"
                                            + " create` got, or create a full backup there",
                                    target));
        if (ids().contains(id) || new Backups(target, Series.UNDO).ids().contains(id))
            return open(id);
        throw new BackupException(
                "%s has no backup %s; `capstan backup list` shows the ids", target, id);
    }

    private List<String> ids() {
        return idsAmong(target.folders());
    }

    /// Oldest first.
    public List<String> idsAmong(List<String> folders) {
        return folders.stream().filter(series::has).sorted().toList();
    }

    /// Those of a backup that shares none with others.
    public List<String> missingFiles(Manifest backup) {
        Set<String> present = new TreeSet<>(target.files(backup.id()));
        return backup.files().stream()
                .map(DataFile::name)
                .filter(name -> !present.contains(name))
                .toList();
    }

    public Folder open(String id) {
        Optional<Manifest> manifest = Optional.empty();
        List<String> damage = new ArrayList<>();
        int missing = 0;
        for (String name : manifestNames(id)) {
            try {
                Optional<byte[]> content = target.read(name, MAX_MANIFEST_BYTES);
                if (content.isEmpty()) missing++;
                manifest =
                        Optional.of(
                                ManifestFile.decode(
                                        name,
                                        content.orElseThrow(() ->
                                                new DamagedFileException(name, "it is missing"))));
            } catch (DamagedFileException e) {
                damage.add(String.valueOf(e.getMessage()));
            } catch (BackupException e) {
                return manifest.isPresent() ? new Folder(id, manifest, damage) : unreadable(id, e);
            }
        }
        return new Folder(id, manifest, missing < manifestNames(id).size() ? damage : List.of());
    }

    private Folder unreadable(String id, BackupException failure) {
        // This throws too if the whole target is down.
        if (!(failure instanceof UnreadableFileException)) target.list(id);
        return Folder.unreadable(id, failure);
    }
}
