package io.capstan.server.port.disk;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// A disk that reveals missing syncs: written bytes stay in this process's memory until a sync of
/// their file begins, so that `kill -9` loses them. With plain files only a power failure would.
/// For tests.
///
/// Only bytes are held back; renamings, deletions and truncations go to the folder at once. What is
/// held between two syncs of a file is bounded by what the host writes in one or two turns.
public final class UnsyncedLossDisk implements Disk, AutoCloseable {
    /// One write that has not reached the file yet.
    static final class HeldWrite {
        private final long offset;
        private final Bytes data;
        private volatile boolean written;

        HeldWrite(long offset, Bytes data) {
            this.offset = offset;
            this.data = data;
        }

        long offset() {
            return offset;
        }

        Bytes data() {
            return data;
        }

        /// Marks the write as written to the file.
        void markWritten() {
            written = true;
        }
    }

    private static final class HeldFile {
        /// Oldest first: writes of pending syncs, then those that no sync has taken yet.
        final List<HeldWrite> writes = new ArrayList<>();

        int unsyncedWrites;
        long size;
    }

    private final FileDisk disk;
    private final TreeMap<String, HeldFile> files = new TreeMap<>();

    public UnsyncedLossDisk(FileDisk below) {
        this.disk = below;
        for (String name : below.files()) file(name).size = below.size(name);
    }

    @Override
    public Space space() {
        return disk.space();
    }

    @Override
    public Optional<String> failure() {
        return disk.failure();
    }

    @Override
    public List<String> files() {
        return List.copyOf(files.keySet());
    }

    @Override
    public long size(String file) {
        HeldFile known = files.get(file);
        return known == null ? -1 : known.size;
    }

    @Override
    public Bytes read(String file, long offset, int length) {
        HeldFile known = files.get(file);
        if (known == null || offset >= known.size) return Bytes.EMPTY;
        List<HeldWrite> over = dropWritten(known);
        byte[] bytes = new byte[(int) Math.min(length, known.size - offset)];
        disk.read(file, offset, bytes.length).copyTo(bytes, 0);
        for (HeldWrite held : over) overlay(held, bytes, offset);
        return Bytes.wrap(bytes);
    }

    /// Copies the part of the held write that overlaps the window.
    private static void overlay(HeldWrite held, byte[] window, long windowOffset) {
        long from = Math.max(held.offset, windowOffset);
        long until = Math.min(held.offset + held.data.length(), windowOffset + window.length);
        if (from >= until) return;
        held.data
                .slice((int) (from - held.offset), (int) (until - held.offset))
                .copyTo(window, (int) (from - windowOffset));
    }

    private static List<HeldWrite> dropWritten(HeldFile file) {
        while (!file.writes.isEmpty() && file.writes.getFirst().written) file.writes.removeFirst();
        return file.writes;
    }

    @Override
    public WriteResult write(String file, long offset, Bytes data) {
        HeldFile known = file(file);
        WriteResult made = disk.write(file, 0, Bytes.EMPTY);
        if (made != WriteResult.DONE) return made;
        dropWritten(known).add(new HeldWrite(offset, Bytes.wrap(data.toArray())));
        known.unsyncedWrites++;
        known.size = Math.max(known.size, offset + data.length());
        return WriteResult.DONE;
    }

    @Override
    public void sync(String file, long ticket) {
        HeldFile known = file(file);
        int all = known.writes.size();
        List<HeldWrite> first = List.copyOf(known.writes.subList(all - known.unsyncedWrites, all));
        known.unsyncedWrites = 0;
        disk.extendTo(file, known.size);
        disk.sync(file, ticket, first);
    }

    @Override
    public void truncate(String file, long size) {
        HeldFile known = files.get(file);
        if (known == null || known.size <= size) return;
        disk.awaitSyncs();
        List<HeldWrite> kept = new ArrayList<>();
        for (HeldWrite held : dropWritten(known)) truncated(held, size).ifPresent(kept::add);
        known.writes.clear();
        known.writes.addAll(kept);
        known.unsyncedWrites = kept.size();
        known.size = size;
        disk.truncate(file, size);
    }

    private static Optional<HeldWrite> truncated(HeldWrite held, long size) {
        if (held.offset >= size) return Optional.empty();
        long fits = Math.min(held.data.length(), size - held.offset);
        return Optional.of(new HeldWrite(held.offset, held.data.slice(0, (int) fits)));
    }

    @Override
    public void delete(String file) {
        files.remove(file);
        disk.delete(file);
    }

    @Override
    public void rename(String from, String to) {
        HeldFile moved = files.remove(from);
        if (moved != null) files.put(to, moved);
        disk.rename(from, to);
    }

    private HeldFile file(String name) {
        return files.computeIfAbsent(name, _ -> new HeldFile());
    }

    @Override
    public void close() {
        disk.close();
    }
}
