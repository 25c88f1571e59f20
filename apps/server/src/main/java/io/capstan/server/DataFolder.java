package io.capstan.server;

import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.server.postgres.SpareValuesFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's data folder: `log` for the disk port, `store` for RocksDB, and `LOCK`. One process at a
/// time holds the lock; the operating system releases it when the process ends, however it ends.
public final class DataFolder implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("capstan.node");

    /// Marks the folder of a local cluster, which has a data folder for each node.
    public static final String CLUSTER_FILE = "cluster.properties";

    /// The file that tells the folder from its copies.
    private static final String ORIGINAL = "ORIGINAL";

    private final Path folder;
    private final FolderLock folderLock;

    /// Earlier releases and some network file systems know only this lock.
    private final FileChannel lockFile;

    /// Creates the folder if it does not exist, and locks it.
    DataFolder(Path folder) {
        this.folder = folder;
        requireSuitable(folder);
        new FolderAccess(folder).require();
        try {
            createDurably(folder);
            createDurably(log());
            createDurably(store());
        } catch (IOException e) {
            throw notCreated(e);
        }
        // First, since closing LOCK would release it for a node of another class loader.
        folderLock = FolderLock.tryLock(folder).orElseThrow(() -> new PortFailure(inUse(folder)));
        try {
            lockFile =
                    FileChannel.open(
                            folder.resolve("LOCK"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
        } catch (IOException e) {
            folderLock.close();
            throw notCreated(e);
        }
        if (lock() == null) {
            close();
            throw new PortFailure(inUse(folder));
        }
    }

    /// Whether a node has come into being in it. `LOCK` proves nothing: a start that was refused
    /// leaves one, and people delete it after a crash.
    public static boolean isOfOneNode(Path folder) {
        return hasServed(folder)
                || namesIn(folder.resolve("log")).anyMatch(name -> name.matches("identity\\.[01]"))
                || (Files.exists(folder.resolve("store/CURRENT"))
                        && namesIn(folder.resolve("store"))
                                .anyMatch(name -> name.matches("MANIFEST-\\d+")));
    }

    /// Without those that a mounted volume or a version control system has put there.
    private static Stream<String> namesIn(Path folder) {
        return Stream.ofNullable(folder.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> !name.startsWith(".") && !name.equals("lost+found"));
    }

    /// A node would take the user's files in `log` or `store` for its own, and repair or delete
    /// them.
    private static void requireOwnOrEmpty(Path folder) {
        if (isOfOneNode(folder) || isOfAnUnfinishedStart(folder)) return;
        for (String part : List.of("log", "store"))
            if (namesIn(folder.resolve(part)).findAny().isPresent())
                throw new PortFailure(
                        "the folder "
                                + folder
                                + " is not Capstan's, and has files in "
                                + part
                                + "/; choose an empty or new folder");
    }

    /// Other programs call a file `LOCK` too, but a node makes both its subfolders before it.
    private static boolean isOfAnUnfinishedStart(Path folder) {
        return Stream.of("LOCK", "log", "store").map(folder::resolve).allMatch(Files::exists);
    }

    private static void requireSuitable(Path folder) {
        // A new node beside the subfolders would hide their data.
        if (Files.exists(folder.resolve(CLUSTER_FILE)) && !isOfOneNode(folder))
            throw new PortFailure(
                    folder
                            + " holds the nodes of a local cluster, each in a folder of its own; run them with capstan demo --keep "
                            + folder
                            + ", or choose another folder");
        if (isOfOneNode(folder.resolve("n1")) && !isOfOneNode(folder))
            throw new PortFailure(
                    folder
                            + " holds the data folder of node n1; choose that or another folder. If it was a local cluster's, restore its "
                            + CLUSTER_FILE);
        requireOwnOrEmpty(folder);
        // RocksDB gets its path in Java's modified UTF-8, which differs for these characters.
        if (folder.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint))
            throw new PortFailure(
                    "the store cannot open a path with an emoji or a similar character: "
                            + folder
                            + "; move or rename the folder");
    }

    private PortFailure notCreated(IOException e) {
        return new PortFailure(
                "the data folder " + folder + " cannot be created: " + IoErrorText.of(e), e);
    }

    static String inUse(Path folder) {
        return "the data folder "
                + folder
                + " is in use by another process or embedded node; stop that one or choose another folder";
    }

    /// Creates a folder so that it survives a power failure: for that, its parent must be synced.
    /// An existing folder's parent is synced, too, because the process that created it may have
    /// been killed before the sync.
    private static void createDurably(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent == null) return;
        if (!Files.isDirectory(parent)) createDurably(parent);
        if (!Files.isDirectory(folder)) Files.createDirectories(folder);
        try {
            FileDisk.syncFolder(parent);
        } catch (AccessDeniedException e) {
            // A sync needs the permission to list the folder.
            LOG.log(System.Logger.Level.DEBUG, "{0} was not synced: {1}", parent, e);
        }
    }

    private @Nullable FileLock lock() {
        try {
            return lockFile.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        } catch (IOException e) {
            close();
            throw new PortFailure(
                    "the data folder " + folder + " cannot be locked: " + IoErrorText.of(e), e);
        }
    }

    /// Whether the folder was copied or restored since [#markAsOriginal]. A copy's `LOCK` is
    /// another file, with another inode or creation time. Snapshots of a whole file system are not
    /// noticed.
    boolean isCopy() {
        try {
            String recorded = Files.readString(folder.resolve(ORIGINAL));
            return !recorded.isEmpty() && !recorded.equals(lockIdentity());
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /// Records that the cluster has accepted this very folder. A copy loses its spare values of
    /// sequences, which the original may have used.
    void markAsOriginal() {
        if (isCopy()) deleteSpareValues();
        try {
            Files.writeString(
                    folder.resolve(ORIGINAL),
                    lockIdentity(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.DSYNC);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.log(System.Logger.Level.DEBUG, "{0} was not marked: {1}", folder, e);
        }
    }

    /// Whether a node has ever become ready in this folder.
    static boolean hasServed(Path folder) {
        return Files.isRegularFile(folder.resolve(ORIGINAL));
    }

    private void deleteSpareValues() {
        Path file = folder.resolve(SpareValuesFile.NAME);
        try {
            if (Files.deleteIfExists(file)) FileDisk.syncFolder(folder);
        } catch (IOException e) {
            throw new PortFailure("cannot delete " + file + ": " + IoErrorText.of(e), e);
        }
    }

    private String lockIdentity() throws IOException {
        Path lock = folder.resolve("LOCK");
        return Files.getAttribute(lock, "unix:ino")
                + " "
                + Files.getAttribute(lock, "creationTime")
                + "\n";
    }

    Path log() {
        return folder.resolve("log");
    }

    Path store() {
        return folder.resolve("store");
    }

    @Override
    public void close() {
        try (var _ = folderLock) {
            lockFile.close();
        } catch (IOException e) {
            throw new PortFailure(
                    "cannot release the lock of " + folder + ": " + IoErrorText.of(e), e);
        }
    }
}
