package io.capstan.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.BackupException;
import io.capstan.backup.UnreadableFileException;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a schedule deletes. Times are hours since 1970.
class RetentionTest {
    private final BackupLocation target;

    RetentionTest(@TempDir Path folder) {
        target = new DirectoryLocation(folder);
    }

    private static HybridTime hour(int number) {
        return HybridTime.ofMillis(number * 3_600_000L + 1_800_000);
    }

    private Manifest scheduled(int hour, Gap... gaps) {
        var writer = new BackupWriter(target, new Backups(target).nextId(hour(hour), 0), 0);
        new BackupPlan(writer.id(), hour(hour), NodeId.NONE, List.of()).write(target);
        writer.add(new SavedRow(Bytes.utf8("k"), List.of()), Partitioning.RANGE);
        var table = new SavedTable("t", Map.of(), 0, List.of(writer.endLayer()));
        new ChangeLog(target)
                .append(
                        new Segment(
                                ChangeLog.name(hour(hour), 1),
                                "",
                                hour(0),
                                hour(hour),
                                hour(0),
                                hour(hour),
                                2,
                                false,
                                List.of(),
                                Bytes.EMPTY));
        return writer.commit(
                new Manifest(
                        writer.id(),
                        hour(hour),
                        List.of(table),
                        List.of(gaps),
                        Map.of(),
                        Optional.of(Map.of())));
    }

    private static Retention round(BackupLocation target, int keptFromHour) {
        var retention = new Retention(target, new Inventory(target).take(), () -> hour(23));
        retention.deleteUnfinished(_ -> true);
        retention.deleteExpired(Duration.ofHours(23 - keptFromHour), _ -> true);
        return retention;
    }

    /// Files whose names begin so are archived, and cannot be deleted either if `isHeld`.
    private BackupLocation withArchived(String prefix, boolean isHeld) {
        return new ForwardingLocation(target) {
            @Override
            public Optional<byte[]> read(String name, int maxBytes) {
                if (name.startsWith(prefix))
                    throw new UnreadableFileException(
                            UnreadableFileException.Reason.ARCHIVED, "%s is archived", name);
                return super.read(name, maxBytes);
            }

            @Override
            public void delete(String name) {
                if (isHeld && name.startsWith(prefix))
                    throw new BackupException("%s is held", name);
                super.delete(name);
            }
        };
    }

    /// The hours of the backups, and then those of the log.
    private String keptFrom(int hour) {
        var _ = round(target, hour);
        return target.folders().stream()
                .filter(name -> name.contains("1970"))
                .sorted()
                .map(name -> name.replaceFirst("19700101-0(.).*", "$1"))
                .collect(Collectors.joining(" "));
    }

    @Test
    void theLastBackupBeforeThePeriodStaysWithItsLog() {
        List.of(1, 3, 5).forEach(this::scheduled);
        assertThat(keptFrom(4)).isEqualTo("3 5 log-3 log-5");
        assertThat(keptFrom(22)).isEqualTo("5 log-5");
    }

    @Test
    void aBackupThatEndedWithinThePeriodReplacesNoOther() {
        scheduled(1);
        new BackupEnd(target, scheduled(3).id()).write(hour(5));

        assertThat(keptFrom(4)).isEqualTo("1 3 log-1 log-3");
        assertThat(keptFrom(6)).isEqualTo("3 log-3");
    }

    @Test
    void aBackupThatLacksATableOrAFileReplacesNoOther() {
        scheduled(1);
        scheduled(2, new Gap("u", true, ""));
        target.delete(scheduled(3).files().getFirst().name());
        assertThat(keptFrom(9)).isEqualTo("1 2 3 log-1 log-2 log-3");
    }

    @Test
    void anArchivedBackupReplacesNoOtherAndGoesWhenALaterOneDoes() {
        List<Manifest> all = Stream.of(1, 3, 5).map(this::scheduled).toList();
        BackupLocation archived = withArchived(all.get(1).id(), false);
        assertThat(round(archived, 4).problems())
                .singleElement()
                .asString()
                .contains(all.get(1).id());
        assertThat(keptFrom(0)).isEqualTo("1 3 5 log-1 log-3 log-5");
        assertThat(round(archived, 22).problems()).isEmpty();
        assertThat(keptFrom(0)).isEqualTo("5 log-5");
    }

    @Test
    void aFileThatCannotBeDeletedStaysAloneAndIsNamed() {
        String held =
                Stream.of(1, 3, 5)
                        .map(this::scheduled)
                        .toList()
                        .getFirst()
                        .files()
                        .getFirst()
                        .name();
        assertThat(round(withArchived(held, true), 22).problems())
                .containsExactly("old backups stay: " + held + " is held");
        assertThat(target.folders()).hasSize(3);
        assertThat(keptFrom(22)).isEqualTo("5 log-5");
    }

    @Test
    void anUnreadableBackupByHandKeepsEarlierOnesAndSaysSo() {
        List.of(1, 3, 5).forEach(this::scheduled);
        String byHand =
                new BackupWriter(target, new Backups(target).nextId(hour(2), 0), 0)
                        .commit(hour(2), List.of(), List.of(), Map.of())
                        .id();
        assertThat(round(withArchived(byHand, false), 22).problems())
                .containsExactly(
                        "old backups stay, because "
                                + byHand
                                + " cannot be read, and may use their files");
        assertThat(keptFrom(0)).isEqualTo("1 2 5 log-5");
    }

    @Test
    void backupsByHandStayWithTheFilesThatTheyUse() {
        new BackupWriter(target, new Backups(target).nextId(hour(2), 0), 0)
                .commit(hour(2), scheduled(1).tables(), List.of(), Map.of());
        List.of(3, 4).forEach(this::scheduled);
        Backups.manifestNames(scheduled(5).id()).forEach(target::delete);
        assertThat(keptFrom(9)).isEqualTo("1 2 4 log-4 log-5");
    }

    @Test
    void aTargetBelongsToOneScheduleOfOneCluster() {
        var owner = new TargetOwner(target, new ClusterId(1), "main");
        assertThatThrownBy(() -> owner.require("n2"))
                .hasMessageContaining("same folder on all nodes");
        assertThat(List.of(owner.claim(), owner.claim())).containsExactly(false, true);
        assertThatThrownBy(new TargetOwner(target, new ClusterId(2), "main")::claim)
                .hasMessageContaining("belongs to schedule main");
    }

    @Test
    void aTableThatStaysLeftOutKeepsOnlyItsLastBackup() {
        List.of(1, 2).forEach(this::scheduled);
        for (int hour = 3; hour <= 7; hour++) scheduled(hour, new Gap("u", true, ""));

        assertThat(keptFrom(7)).isEqualTo("2 3 6 7 log-2 log-3 log-6 log-7");
    }
}
