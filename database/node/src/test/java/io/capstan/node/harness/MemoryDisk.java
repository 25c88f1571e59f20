package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.Disk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Files in memory. A crash returns each file to its last completed sync.
public final class MemoryDisk implements Disk {
    /// A requested sync that is not complete.
    public record PendingSync(String file, long ticket, Bytes content) {}

    private final SortedMap<String, byte[]> current = new TreeMap<>();
    private final SortedMap<String, byte[]> durable = new TreeMap<>();
    private final List<PendingSync> syncs = new ArrayList<>();
    private boolean full;
    private long writtenBytes;
    private Space space = Space.UNLIMITED;

    /// What the disk reports as free; writes succeed nevertheless.
    public void setFreeBytes(long bytes) {
        space = new Space(bytes, Long.MAX_VALUE);
    }

    /// The disk reports that it is empty and has this size.
    public void setTotalBytes(long bytes) {
        space = new Space(bytes, bytes);
    }

    @Override
    public Space space() {
        return space;
    }

    /// From now on the disk accepts no more bytes, or does again.
    public void setFull(boolean isFull) {
        full = isFull;
    }

    /// How much was ever written to the files of the catalog.
    public long catalogBytesWritten() {
        return writtenBytes;
    }

    public List<PendingSync> takeSyncs() {
        List<PendingSync> taken = List.copyOf(syncs);
        syncs.clear();
        return taken;
    }

    public void complete(PendingSync sync) {
        durable.put(sync.file(), sync.content().toArray());
        durable.keySet().retainAll(current.keySet());
    }

    void restoreFrom(MemoryDisk other) {
        durable.clear();
        durable.putAll(other.durable);
        crash();
    }

    public void crash() {
        syncs.clear();
        current.clear();
        durable.forEach((file, content) -> current.put(file, content.clone()));
    }

    @Override
    public List<String> files() {
        return List.copyOf(current.keySet());
    }

    @Override
    public long size(String file) {
        byte[] content = current.get(file);
        return content == null ? -1 : content.length;
    }

    @Override
    public Bytes read(String file, long offset, int length) {
        byte[] content = current.get(file);
        if (content == null || offset >= content.length) return Bytes.EMPTY;
        int end = (int) Math.min(content.length, offset + length);
        return Bytes.wrap(Arrays.copyOfRange(content, (int) offset, end));
    }

    @Override
    public WriteResult write(String file, long offset, Bytes data) {
        if (full) return WriteResult.FULL;
        if (file.startsWith("catalog")) writtenBytes += data.length();
        byte[] content = current.getOrDefault(file, new byte[0]);
        int end = (int) Math.max(content.length, offset + data.length());
        byte[] grown = Arrays.copyOf(content, end);
        data.copyTo(grown, (int) offset);
        current.put(file, grown);
        return WriteResult.DONE;
    }

    @Override
    public void sync(String file, long ticket) {
        syncs.add(
                new PendingSync(
                        file, ticket, Bytes.copyOf(current.getOrDefault(file, new byte[0]))));
    }

    @Override
    public void truncate(String file, long size) {
        byte[] content = current.get(file);
        if (content != null) current.put(file, Arrays.copyOf(content, (int) size));
    }

    @Override
    public void delete(String file) {
        current.remove(file);
    }

    @Override
    public void rename(String from, String to) {
        byte[] content = current.remove(from);
        if (content != null) current.put(to, content);
    }
}
