package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.NoSpaceErrors;
import io.capstan.server.port.PortFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The folder of a store, the notes that the node keeps in it, and the folders of a repair. These
/// lie inside it, because it may be a link or a mount point. RocksDB and earlier programs ignore
/// all of these.
record StoreFolder(Path path) {
    /// Exists from the first sign of damage until the repair.
    private static final String SUSPECT = "SUSPECT";

    /// A number in a file. It counts as 0 if the file is missing or damaged.
    enum Note {
        /// A sequence number of RocksDB that was durable. A manifest that has lost its end shows a
        /// lower one.
        FLUSHED,
        /// The last table file that the scrub's present pass has checked.
        SCRUBBED_FILE,
        /// When the last pass ended, in seconds since 1970.
        SCRUBBED_AT,
        /// When the store was last repaired, in seconds since 1970.
        REPAIRED_AT
    }

    long read(Note note) {
        try {
            Bytes stored = Bytes.wrap(Files.readAllBytes(path.resolve(note.name())));
            return stored.length() == 2 * Long.BYTES
                            && stored.longAt(0) == ~stored.longAt(Long.BYTES)
                    ? stored.longAt(0)
                    : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    void write(Note note, long value) {
        try {
            Files.write(
                    path.resolve(note.name()),
                    Bytes.ofLong(value).concat(Bytes.ofLong(~value)).toArray(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException _) {
            // An earlier value is still true, and a full disk must not stop the store.
        }
    }

    boolean isSuspect() {
        return Files.exists(path.resolve(SUSPECT));
    }

    /// Asks for a repair, and returns what to throw. A disk that does not take the note cannot be
    /// repaired on.
    RuntimeException damaged(String what) {
        try {
            Files.writeString(path.resolve(SUSPECT), "");
            return new KvStore.Damaged(what);
        } catch (IOException e) {
            return new PortFailure(
                    "the store in "
                            + path
                            + " has failed ("
                            + what
                            + "), and its disk takes no writes: "
                            + IoErrorText.of(e)
                            + ". Repair the disk and start the node again, or use capstan node replace",
                    e);
        }
    }

    /// Whether a file may be at fault, and not the free space or the program.
    static boolean suggestsDamage(RocksDBException error) {
        Status status = error.getStatus();
        return status != null
                && status.getSubCode() != Status.SubCode.NoSpace
                // RocksDB has no code for a store that is open elsewhere, which a repair would
                // ruin.
                && !String.valueOf(status.getState())
                        .matches("(?s)(While lock file|lock hold by).*")
                && !NoSpaceErrors.OF_PROCESS.matches(error.getMessage())
                && EnumSet.of(Status.Code.Corruption, Status.Code.IOError, Status.Code.NotFound)
                        .contains(status.getCode());
    }

    /// Where files are written before the store ingests them.
    Path incoming() {
        return path.resolve("incoming");
    }

    /// Where a repair works.
    Path drafts() {
        return path.resolve("repair");
    }

    /// A complete repair that has yet to take the store's place.
    Path repaired() {
        return path.resolve("repaired");
    }

    /// The same, once the damaged files are out of the way.
    Path arriving() {
        return path.resolve("arriving");
    }

    /// Holds the stores as they were before their repairs.
    Path originals() {
        return path.resolve("damaged");
    }

    /// The files that match, by name.
    List<Path> files(String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (var listed = Files.newDirectoryStream(path, glob)) {
            listed.forEach(found::add);
        }
        found.sort(
                Comparator.comparingInt((Path file) -> file.toString().length())
                        .thenComparing(Comparator.naturalOrder()));
        return found;
    }

    static void deleteTree(Path folder) throws IOException {
        if (!Files.exists(folder)) return;
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.toList().reversed()) Files.delete(each);
        }
    }
}
