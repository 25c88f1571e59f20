package io.capstan.server.port.disk;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.kernel.port.Disk;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.NoSpaceErrors;
import io.capstan.server.port.PortFailure;
import io.capstan.storage.log.NodeLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The disk port on files in one folder. Writes go to the operating system at once and in order. A
/// separate thread carries out the syncs ([SyncThread]), so that the host's loop never waits for
/// the device.
///
/// Used by the host's loop alone.
///
/// Invariants
/// 1. When a sync completes, everything written to its file before it began is on the device, and
///    so is every creation, deletion, renaming and truncation of any file before it began.
/// 2. Content found when the folder is opened is on the device once the constructor returns, and
///    its name with the first sync. After a failed sync in an earlier process the kernel considers
///    the cached pages written, and another sync does nothing. So the constructor first rewrites
///    everything that may be unsynced.
/// 3. After a failed sync of a file no later sync of it succeeds: the system may have dropped the
///    pages that it could not write (Rebello et al., "Can Applications Recover from fsync
///    Failures?", 2020).
public final class FileDisk implements Disk, AutoCloseable {
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9._-]{1,200}");

    private final Path folder;
    private final SyncThread syncs;
    private final TreeMap<String, OpenFile> files = new TreeMap<>();

    /// Files truncated since the last sync of any file.
    private final TreeSet<String> truncated = new TreeSet<>();

    /// Whether names changed since the last sync of any file.
    private boolean namesChanged;

    private String newestSegment = "";

    /// Kept, because finding it reads the system's whole table of mounts.
    private @Nullable FileStore device;

    /// Opens the folder, which must exist. Syncs what it finds: a killed process may have left it
    /// in the system's cache only, and later writes build on it.
    public FileDisk(Path folder, CompletionListener completions) {
        this(folder, completions, _ -> {});
    }

    /// The same; `tookNanos` receives the duration of each file sync, on the syncing thread.
    public FileDisk(Path folder, CompletionListener completions, LongConsumer tookNanos) {
        this.folder = folder;
        try (Stream<Path> listed = Files.list(folder)) {
            for (Path path : listed.filter(Files::isRegularFile).toList())
                files.put(path.getFileName().toString(), new OpenFile(path));
            for (String name : NodeLog.possiblyUnsynced(files.keySet())) rewrite(requireFile(name));
            for (OpenFile file : files.values()) file.channel.force(true);
            syncFolder(folder);
        } catch (IOException e) {
            throw new PortFailure(
                    "the folder " + folder + " cannot be read: " + IoErrorText.of(e), e);
        }
        syncs = new SyncThread(folder, completions, tookNanos);
    }

    /// Only copy-on-write file systems need space to overwrite a file. They do not need the
    /// rewrite: after a failed sync they read what is on the device.
    private static void rewrite(OpenFile file) {
        try {
            file.rewrite();
        } catch (IOException e) {
            if (!NoSpaceErrors.OF_PROCESS.matches(e.getMessage())) throw unusable(file, e);
        }
    }

    private static PortFailure unusable(OpenFile file, IOException why) {
        return new PortFailure(
                "the disk fails at "
                        + file.path
                        + ": "
                        + IoErrorText.of(why)
                        + ". Copy what can be read of the data folder to a sound disk and start the node there, or use capstan node replace",
                why);
    }

    @Override
    public Space space() {
        try {
            if (device == null) device = Files.getFileStore(folder);
            return new Space(device.getUsableSpace(), device.getTotalSpace());
        } catch (IOException e) {
            return Space.UNLIMITED; // the first write without space will fail
        }
    }

    @Override
    public List<String> files() {
        return List.copyOf(files.keySet());
    }

    @Override
    public long size(String file) {
        OpenFile open = files.get(file);
        return open == null ? -1 : open.size();
    }

    @Override
    public Bytes read(String file, long offset, int length) {
        OpenFile open = files.get(file);
        if (open == null || offset >= open.size()) return Bytes.EMPTY;
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(length, open.size() - offset));
        try {
            while (buffer.hasRemaining())
                if (open.channel.read(buffer, offset + buffer.position()) < 0) break;
        } catch (IOException e) {
            throw unusable(open, e);
        }
        return Bytes.wrap(buffer.array(), 0, buffer.position());
    }

    @Override
    public WriteResult write(String file, long offset, Bytes data) {
        OpenFile open;
        try {
            open = openOrCreate(file);
        } catch (IOException e) {
            return writeResult(file, e);
        }
        try {
            open.write(offset, data);
            if (open.isSegment && !data.isEmpty()) prepareNextWrite(file, open, data.length());
            return WriteResult.DONE;
        } catch (IOException e) {
            WriteResult result = writeResult(file, e);
            return open.cutAtSize() ? result : WriteResult.FAILED;
        }
    }

    /// Keeps zeros ahead of the newest segment, and of no other.
    private void prepareNextWrite(String file, OpenFile segment, int written) {
        if (!file.equals(newestSegment)) {
            removeZeros();
            newestSegment = file;
        }
        segment.requestZeros(written);
    }

    private void removeZeros() {
        OpenFile segment = files.get(newestSegment);
        if (segment != null && segment.removeZeros()) truncated.add(newestSegment);
    }

    private WriteResult writeResult(String file, IOException why) {
        if (NoSpaceErrors.OF_PROCESS.matches(why.getMessage())) return WriteResult.FULL;
        syncs.noteError(folder.resolve(file), why);
        return WriteResult.FAILED;
    }

    @Override
    public Optional<String> failure() {
        return syncs.firstError();
    }

    @Override
    public void sync(String file, long ticket) {
        sync(file, ticket, List.of());
    }

    /// Like [#sync], but the syncing thread carries out these writes first.
    void sync(String file, long ticket, List<UnsyncedLossDisk.HeldWrite> first) {
        OpenFile open = requireFile(file);
        List<OpenFile> alsoCut = new ArrayList<>();
        for (String name : truncated)
            if (!name.equals(file) && files.get(name) != null) alsoCut.add(files.get(name));
        syncs.begin(new SyncThread.Sync(open, alsoCut, namesChanged, first, ticket));
        truncated.clear();
        namesChanged = false;
    }

    @Override
    public void truncate(String file, long size) {
        OpenFile open = files.get(file);
        if (open == null || open.size() <= size) return;
        try {
            open.truncate(size);
        } catch (IOException e) {
            if (writeResult(file, e) == WriteResult.FAILED) throw unusable(open, e);
        }
        truncated.add(file);
    }

    @Override
    public void delete(String file) {
        OpenFile open = files.remove(file);
        if (open == null) return;
        try {
            Files.deleteIfExists(folder.resolve(file));
        } catch (IOException e) {
            throw new PortFailure(
                    "deleting " + folder.resolve(file) + " failed: " + IoErrorText.of(e), e);
        }
        syncs.close(open);
        namesChanged = true;
    }

    @Override
    public void rename(String from, String to) {
        OpenFile moved = requireFile(from);
        checkName(to);
        try {
            Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new PortFailure(
                    "renaming " + folder.resolve(from) + " failed: " + IoErrorText.of(e), e);
        }
        files.remove(from);
        OpenFile replaced = files.put(to, moved);
        if (replaced != null) syncs.close(replaced);
        namesChanged = true;
    }

    private OpenFile requireFile(String file) {
        Invariant.check(files.containsKey(file), "there is no file %s", file);
        return Objects.requireNonNull(files.get(file));
    }

    /// Creates the file if it does not exist.
    OpenFile openOrCreate(String file) throws IOException {
        OpenFile open = files.get(file);
        if (open != null) return open;
        checkName(file);
        OpenFile made = new OpenFile(folder.resolve(file));
        files.put(file, made);
        namesChanged = true;
        return made;
    }

    /// Records that a pending sync will extend the file to this size.
    void extendTo(String file, long size) {
        requireFile(file).extendTo(size);
    }

    /// Waits until all syncs begun so far are carried out.
    void awaitSyncs() {
        syncs.await();
    }

    private static void checkName(String file) {
        Invariant.check(PLAIN_NAME.matcher(file).matches(), "%s is not a plain file name", file);
    }

    /// After a crash the file has its old content, or all of the new.
    public static void replaceDurably(Path file, byte[] content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        Files.write(draft, content);
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        syncFolder(file.resolveSibling("."));
    }

    /// Makes the file names in a folder durable.
    public static void syncFolder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Stops the syncing thread after its pending syncs, and closes all files. Unsynced bytes are
    /// left to the system.
    @Override
    public void close() {
        removeZeros();
        files.values().forEach(syncs::close);
        files.clear();
        syncs.close();
    }
}
