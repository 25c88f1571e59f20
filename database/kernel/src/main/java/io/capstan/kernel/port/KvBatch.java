package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Changes to the store that take effect together, in order.
public final class KvBatch {
    /// One change.
    public sealed interface Change {
        record Put(Bytes key, Bytes value) implements Change {}

        record Delete(Bytes key) implements Change {}

        /// Every key in [from, until).
        record DeleteRange(Bytes from, Bytes until) implements Change {
            public boolean contains(Bytes key) {
                return from.compareTo(key) <= 0 && key.compareTo(until) < 0;
            }
        }
    }

    /// `position`: how many single changes precede it.
    private record PlacedBlock(int position, KvBlock block) {}

    private final List<Change> changes = new ArrayList<>();
    private final List<PlacedBlock> blocks = new ArrayList<>(0);
    private long bytes;
    private boolean deletesRange;

    public void put(Bytes key, Bytes value) {
        changes.add(new Change.Put(key, value));
        bytes += key.length() + value.length();
    }

    public void putAll(KvBlock block) {
        blocks.add(new PlacedBlock(changes.size(), block));
        bytes += block.bytes();
    }

    public void delete(Bytes key) {
        changes.add(new Change.Delete(key));
        bytes += key.length();
    }

    public void deleteRange(Bytes from, Bytes until) {
        changes.add(new Change.DeleteRange(from, until));
        bytes += from.length() + until.length();
        deletesRange = true;
    }

    /// Appends the changes of a later batch.
    public void addAll(KvBatch later) {
        for (PlacedBlock each : later.blocks)
            blocks.add(new PlacedBlock(changes.size() + each.position, each.block));
        changes.addAll(later.changes);
        bytes += later.bytes;
        deletesRange |= later.deletesRange;
    }

    public boolean deletesRange() {
        return deletesRange;
    }

    /// With a put for each key of its blocks.
    public List<Change> changes() {
        if (blocks.isEmpty()) return changes;
        List<Change> all = new ArrayList<>();
        int taken = 0;
        for (PlacedBlock each : blocks) {
            all.addAll(changes.subList(taken, each.position));
            taken = each.position;
            for (int i = 0; i < each.block.size(); i++)
                all.add(new Change.Put(each.block.key(i), each.block.value(i)));
        }
        all.addAll(changes.subList(taken, changes.size()));
        return all;
    }

    public List<KvBlock> blocks() {
        return blocks.isEmpty() ? List.of() : blocks.stream().map(PlacedBlock::block).toList();
    }

    /// Its other changes.
    public KvBatch withoutBlocks() {
        KvBatch rest = new KvBatch();
        rest.addAll(this);
        for (PlacedBlock each : blocks) rest.bytes -= each.block.bytes();
        rest.blocks.clear();
        return rest;
    }

    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return changes.isEmpty() && blocks.isEmpty();
    }
}
