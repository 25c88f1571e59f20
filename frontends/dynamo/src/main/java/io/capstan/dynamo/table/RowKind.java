package io.capstan.dynamo.table;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.program.Partitions;

/// The ninth byte of a row's key, after its slot. `digest` is the first 16 bytes of the SHA-256 of
/// a partition key.
public enum RowKind {
    /// Then digest and sort key. The value is the item.
    ITEM('i'),
    /// Then index id, digest, sort keys, and the item's digest and sort key. The value is the
    /// projected item, or for a local index the key of the item's row.
    INDEX_ENTRY('n'),
    /// The slot's [WriteRules].
    RULES('r'),
    /// The last number that the slot gave to a change.
    SEQUENCE('s'),
    /// Then stream, number and part: a record of the stream.
    STREAM_RECORD('e'),
    /// Then a number: a change that global indexes have yet to get.
    QUEUED_CHANGE('q'),
    /// The number up to which all indexes have the slot's changes.
    DELIVERED('d'),
    /// Then a slot: the number up to which this slot has applied that one's changes.
    APPLIED('a'),
    /// Then digest and sort key: the item as it was before a transaction whose change has no number
    /// yet.
    PENDING_CHANGE('p'),
    /// Then seconds, digest and sort key: an item that expires at that time.
    EXPIRY('x'),
    /// Then a digest: the bytes of an item collection, in tables with local indexes.
    COLLECTION_SIZE('c'),
    /// How far a new index or time to live has been filled.
    FILL_POSITION('f');

    /// The length of slot and kind.
    public static final int PREFIX_BYTES = Partitions.PREFIX_BYTES + 1;

    private final char letter;

    RowKind(char letter) {
        this.letter = letter;
    }

    public Bytes tag() {
        return Bytes.wrap(new byte[] {(byte) letter});
    }

    /// The key, or the beginning of the keys, of this kind in the slot of another key.
    public Bytes in(Bytes keyInSlot) {
        return Partitions.prefixOf(keyInSlot).concat(tag());
    }

    /// The key of this kind that continues like the key of an item.
    public Bytes forItem(Bytes itemKey) {
        return in(itemKey).concat(itemKey.slice(PREFIX_BYTES, itemKey.length()));
    }

    public KeyRange range(Bytes keyInSlot) {
        Bytes prefix = in(keyInSlot);
        return new KeyRange(prefix, prefix.prefixEnd());
    }
}
