package io.capstan.server.port.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.Disk;
import io.capstan.server.port.RecordedCompletions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileDiskTest {
    private static final Bytes HELLO = Bytes.utf8("hello");

    @TempDir Path folder;
    private final RecordedCompletions gathered = new RecordedCompletions();

    @Test
    void whatWasWrittenIsReadBackAtOnceAndAfterReopening() {
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            assertThat(disk.write("a", 3, HELLO)).isEqualTo(Disk.WriteResult.DONE);
            assertThat(disk.read("a", 0, 100).hex()).isEqualTo("000000" + HELLO.hex());
        }
        try (FileDisk again = new FileDisk(folder, gathered)) {
            assertThat(again.files()).containsExactly("a");
            assertThat(again.read("a", 3, 100)).isEqualTo(HELLO);
            assertThat(again.size("b")).isEqualTo(-1);
            assertThat(again.read("b", 0, 9)).isEqualTo(Bytes.EMPTY);
        }
    }

    @Test
    void onlyTheNewestSegmentOfAnOpenDiskEndsWithZerosAndNoReadSeesThem() {
        String first = "log-0000000000000001";
        String second = "log-0000000000000002";
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            disk.write(first, 0, HELLO);
            disk.write(first, 5, HELLO);
            disk.sync(first, 1);
            disk.awaitSyncs();
            assertThat(folder.resolve(first).toFile().length()).isGreaterThan(10);
            assertThat(disk.size(first)).isEqualTo(10);
            assertThat(disk.read(first, 5, 100)).isEqualTo(HELLO);
            disk.write(second, 0, HELLO);
            assertThat(folder.resolve(first)).hasContent("hellohello");
        }
        assertThat(folder.resolve(second)).hasContent("hello");
    }

    @Test
    void zerosThatAreWrittenBesideTheLoopReplaceNoData() {
        String segment = "log-0000000000000001";
        byte[] ones = new byte[60_000];
        Arrays.fill(ones, (byte) 1);
        Bytes batch = Bytes.wrap(ones);
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            for (long i = 0; i < 200; i++) {
                disk.write(segment, i * ones.length, batch);
                disk.sync(segment, i + 1);
            }
            disk.awaitSyncs();
            for (long i = 0; i < 200; i++)
                assertThat(disk.read(segment, i * ones.length, ones.length)).isEqualTo(batch);
        }
    }

    @Test
    void everySyncIsReportedInTheOrderInWhichItBegan() throws InterruptedException {
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            for (int i = 1; i <= 50; i++) {
                disk.write("f" + i % 3, i, HELLO);
                disk.sync("f" + i % 3, i);
            }
            for (int i = 1; i <= 50; i++) assertThat(gathered.next()).isEqualTo("synced " + i);
        }
    }

    /// Any exception must be reported: a node that waits for its disk forever would look healthy.
    @Test
    void anInterruptedSyncIsReportedAsFailed() throws InterruptedException {
        LongConsumer broken =
                _ -> {
                    throw new IllegalStateException("figures cannot be kept");
                };
        try (FileDisk disk = new FileDisk(folder, gathered, broken)) {
            disk.write("a", 0, HELLO);
            disk.sync("a", 1);
            assertThat(gathered.next()).isEqualTo("failed 1");
        }
    }

    @Test
    void aDeletedFileNeitherFailsItsPendingSyncNorComesBack() throws InterruptedException {
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            disk.write("gone", 0, HELLO);
            disk.sync("gone", 1);
            disk.delete("gone");
            assertThat(gathered.next()).isEqualTo("synced 1");
            assertThat(disk.files()).isEmpty();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void renamingReplacesAtomically() {
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            disk.write("new", 0, HELLO);
            disk.write("old", 0, Bytes.utf8("something longer"));
            disk.rename("new", "old");
            assertThat(disk.files()).containsExactly("old");
            assertThat(disk.read("old", 0, 100)).isEqualTo(HELLO);
        }
    }

    @Test
    void aFullDeviceIsReported() throws IOException {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full), "this system has no /dev/full to write to");
        Files.createSymbolicLink(folder.resolve("full"), full);
        try (FileDisk disk = new FileDisk(folder, gathered)) {
            assertThat(disk.write("full", 0, HELLO)).isNotEqualTo(Disk.WriteResult.DONE);
            assertThat(disk.write("other", 0, HELLO)).isEqualTo(Disk.WriteResult.DONE);
        }
        Files.delete(folder.resolve("full"));
    }

    /// After a failed sync the kernel considers its cached pages written. Another sync of an
    /// earlier process's file proves nothing then, unless the content is written again.
    @Test
    void contentThatMayBeUnsyncedIsRewrittenAtTheNextStart() throws IOException {
        FileTime longAgo = FileTime.fromMillis(1_000_000);
        for (String name : List.of("identity.0", "reserve", segment(1), segment(2), segment(3))) {
            Files.write(folder.resolve(name), new byte[3 << 20]);
            Files.setLastModifiedTime(folder.resolve(name), longAgo);
        }
        new FileDisk(folder, gathered).close();
        List<String> untouched = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                assertThat(Files.size(file)).isEqualTo(3 << 20);
                if (Files.getLastModifiedTime(file).equals(longAgo))
                    untouched.add(file.getFileName().toString());
            }
        }
        assertThat(untouched).containsExactlyInAnyOrder("reserve", segment(1));
    }

    private static String segment(int number) {
        return String.format(Locale.ROOT, "log-%016x", number);
    }

    @Test
    void unsyncedBytesAreVisibleOnlyToThisProcess() throws Exception {
        try (UnsyncedLossDisk disk = new UnsyncedLossDisk(new FileDisk(folder, gathered))) {
            disk.write("a", 0, HELLO);
            assertThat(disk.read("a", 0, 9)).isEqualTo(HELLO);
            assertThat(Files.size(folder.resolve("a"))).isZero();
            disk.sync("a", 1);
            assertThat(gathered.next()).isEqualTo("synced 1");
            assertThat(Files.readString(folder.resolve("a"))).isEqualTo("hello");
        }
    }

    @Test
    void syncingOneFileWritesNoOther() throws Exception {
        try (UnsyncedLossDisk disk = new UnsyncedLossDisk(new FileDisk(folder, gathered))) {
            disk.write("a", 0, HELLO);
            disk.write("b", 0, HELLO);
            disk.sync("b", 1);
            assertThat(gathered.next()).isEqualTo("synced 1");
            assertThat(Files.size(folder.resolve("a"))).isZero();
            assertThat(Files.size(folder.resolve("b"))).isEqualTo(HELLO.length());
        }
    }

    /// Runs the same random operations on both disks, which must always show the same content.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void bothDisksBehaveTheSame(long seed) throws IOException {
        Randomness random = new Randomness(seed);
        Path one = Files.createDirectory(folder.resolve("one"));
        Path other = Files.createDirectory(folder.resolve("other"));
        try (FileDisk plain = new FileDisk(one, gathered);
                UnsyncedLossDisk held = new UnsyncedLossDisk(new FileDisk(other, gathered))) {
            for (int i = 1; i <= 400; i++) {
                step(random, i, List.of(plain, held));
                assertThat(contents(held)).isEqualTo(contents(plain));
            }
        }
    }

    private static void step(Randomness random, long ticket, List<Disk> disks) {
        String file = "f" + random.below(3);
        int size = random.below(40);
        int at = random.below(60);
        int what = random.below(20);
        Bytes data = Bytes.wrap(new byte[] {(byte) ticket, 1, 2, 3}).slice(0, 1 + size % 4);
        for (Disk disk : disks) {
            boolean there = disk.size(file) >= 0;
            if (what < 12) disk.write(file, at, data);
            else if (what < 16 && there) disk.sync(file, ticket);
            else if (what == 16) disk.truncate(file, size);
            else if (what == 17) disk.delete(file);
            else if (what == 18 && there) disk.rename(file, "f" + at % 3);
        }
    }

    private static List<String> contents(Disk disk) {
        List<String> contents = new ArrayList<>();
        for (String file : disk.files())
            contents.add(file + " " + disk.size(file) + " " + disk.read(file, 0, 1000).hex());
        return contents;
    }
}
