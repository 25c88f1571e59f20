package io.capstan.dynamo.table;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Makes the keys of items and index entries. Those of one partition key are adjacent, in the order
/// of their sort keys.
///
/// A digest stands for the partition key, since the longest keys of an index and its item would not
/// fit into 4 KiB.
public final class RowKeys {
    public static final int DIGEST_BYTES = 16;

    private RowKeys() {}

    public static Bytes item(WriteRules rules, Item item) {
        Bytes prefix = partition(rules, null, item);
        return rules.key().sort().isEmpty()
                ? prefix
                : prefix.concat(ordered(item, rules.key().sort().getFirst()));
    }

    /// The item must fit the index's key.
    public static Bytes entry(WriteRules rules, SecondaryIndex index, Item item, Bytes itemKey) {
        WireWriter out = new WireWriter().raw(partition(rules, index, item));
        for (KeySchema.Attribute attribute : index.key().sort())
            out.raw(terminated(ordered(item, attribute)));
        return out.raw(itemKey.slice(RowKind.PREFIX_BYTES, itemKey.length())).take();
    }

    /// What the keys of all items, or entries of `index`, with this item's partition key begin
    /// with.
    public static Bytes partition(WriteRules rules, @Nullable SecondaryIndex index, Item item) {
        WireWriter parts = new WireWriter();
        for (KeySchema.Attribute attribute :
                (index == null ? rules.key() : index.key()).partition())
            parts.bytes(ordered(item, attribute));
        return atHash(rules.slots(), indexId(index), digest(parts.take()));
    }

    /// The rows of one of `total` equal ranges of hashes.
    public static KeyRange segment(Slots slots, int indexId, long number, long total) {
        LongFunction<Bytes> start =
                n -> atHash(slots, indexId, Bytes.ofLong(Long.divideUnsigned(-1, total) * n));
        Bytes end = slots.prefix(slots.count() - 1).concat(space(indexId)).prefixEnd();
        return new KeyRange(
                start.apply(number), number + 1 == total ? end : start.apply(number + 1));
    }

    /// The first key with a digest that begins with at least eight given bytes.
    private static Bytes atHash(Slots slots, int indexId, Bytes digest) {
        return slots.prefix(slots.ofKey(digest)).concat(space(indexId)).concat(digest);
    }

    /// What follows the slot in the keys of all entries of an index, or for 0 of all items.
    public static Bytes space(int indexId) {
        return indexId == 0
                ? RowKind.ITEM.tag()
                : new WireWriter(5).raw(RowKind.INDEX_ENTRY.tag()).i32(indexId).take();
    }

    public static int indexId(@Nullable SecondaryIndex index) {
        return index == null ? 0 : index.id();
    }

    public static int indexIdOf(Bytes entryKey) {
        return new WireReader(entryKey.slice(RowKind.PREFIX_BYTES, entryKey.length())).i32();
    }

    public static Bytes digest(Bytes bytes) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            bytes.addTo(sha256);
            return Bytes.wrap(sha256.digest(), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Bytes ordered(Item item, KeySchema.Attribute attribute) {
        return ((Value.Scalar) Objects.requireNonNull(item.get(attribute.name()))).ordered();
    }

    /// Keeps the order whatever follows.
    public static Bytes terminated(Bytes bytes) {
        return escaped(bytes).concat(Bytes.wrap(new byte[] {0, 0}));
    }

    /// What [#terminated] begins with for all that begin with these bytes.
    public static Bytes escaped(Bytes bytes) {
        WireWriter out = new WireWriter(bytes.length() + 8);
        for (int i = 0; i < bytes.length(); i++) {
            out.u8(bytes.at(i) & 0xff);
            if (bytes.at(i) == 0) out.u8(1);
        }
        return out.take();
    }

    /// The least key above this one.
    public static Bytes after(Bytes key) {
        return key.concat(Bytes.wrap(new byte[1]));
    }
}
