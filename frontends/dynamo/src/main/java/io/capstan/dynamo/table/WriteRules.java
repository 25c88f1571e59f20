package io.capstan.dynamo.table;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ValueCodec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a write must know of its table. Every slot has a copy, so a write follows the rules at its
/// place in the log, whatever its gateway knows.
///
/// @param incarnation distinguishes tables that had the same name
/// @param revision rises with every change; a slot never goes back
/// @param expiryAttribute the attribute with an item's time to live; empty if there is none
public record WriteRules(
        long incarnation,
        long revision,
        Slots slots,
        KeySchema key,
        List<SecondaryIndex> indexes,
        @Nullable ChangeStream stream,
        String expiryAttribute) {
    /// Above the ids of the indexes that a table is created with. A later index has its revision as
    /// its id.
    public static final long FIRST_REVISION = 32;

    private static final int VERSION = 1;

    /// Those of the table and of all indexes.
    public List<KeySchema.Attribute> keyAttributes() {
        return Stream.concat(
                        key.attributes().stream(),
                        indexes.stream().flatMap(index -> index.key().attributes().stream()))
                .distinct()
                .toList();
    }

    public Optional<SecondaryIndex> index(int id) {
        return indexes.stream().filter(index -> index.id() == id).findFirst();
    }

    public boolean hasLocalIndexes() {
        return indexes.stream().anyMatch(index -> !index.isGlobal());
    }

    public boolean hasGlobalIndexes() {
        return indexes.stream().anyMatch(SecondaryIndex::isGlobal);
    }

    /// Whether a change of an item changes other rows too.
    public boolean hasDerivedRows() {
        return !indexes.isEmpty() || stream != null || !expiryAttribute.isEmpty();
    }

    public WriteRules withIndexes(List<SecondaryIndex> changed) {
        return new WriteRules(
                incarnation, revision + 1, slots, key, changed, stream, expiryAttribute);
    }

    public WriteRules withStream(@Nullable ChangeStream changed) {
        return new WriteRules(
                incarnation, revision + 1, slots, key, indexes, changed, expiryAttribute);
    }

    public WriteRules withExpiryAttribute(String changed) {
        return new WriteRules(incarnation, revision + 1, slots, key, indexes, stream, changed);
    }

    public Bytes encode() {
        WireWriter out =
                new WireWriter().u8(VERSION).i64(incarnation).varint(revision).u8(slots.bits());
        key.write(out);
        ValueCodec.writeList(out, indexes, (_, index) -> index.write(out)).bool(stream != null);
        if (stream != null) stream.write(out);
        return out.text(expiryAttribute).take();
    }

    public static WriteRules decode(Bytes bytes) {
        WireReader in = ValueCodec.versioned(bytes, VERSION);
        return new WriteRules(
                in.i64(),
                in.varint(),
                new Slots(in.u8()),
                KeySchema.read(in),
                ValueCodec.readList(in, SecondaryIndex::read),
                in.bool() ? ChangeStream.read(in) : null,
                in.text());
    }
}
