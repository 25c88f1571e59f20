package io.capstan.dynamo.program;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a write of one item has ended. Images are present only if the caller asked for them.
public sealed interface WriteResult {
    /// The condition held.
    ///
    /// @param units write capacity by index id, with 0 for the table
    /// @param hasQueued global indexes have yet to get a change
    record Applied(
            @Nullable Item before,
            @Nullable Item after,
            SortedMap<Integer, Integer> units,
            boolean hasQueued,
            long collectionBytes)
            implements WriteResult {}

    record ConditionFailed(@Nullable Item actual) implements WriteResult {}

    record Invalid(String message) implements WriteResult {}

    default void write(WireWriter out) {
        switch (this) {
            case Applied applied -> {
                ValueCodec.writeOptional(
                        ValueCodec.writeOptional(out.u8(0), applied.before()), applied.after());
                ValueCodec.writeList(
                        out,
                        applied.units().entrySet(),
                        (_, each) -> out.varint(each.getKey()).varint(each.getValue()));
                out.bool(applied.hasQueued()).varint(applied.collectionBytes());
            }
            case ConditionFailed failed -> ValueCodec.writeOptional(out.u8(1), failed.actual());
            case Invalid invalid -> out.u8(2).text(invalid.message());
        }
    }

    static WriteResult read(WireReader in) {
        return switch (in.u8()) {
            case 0 ->
                    new Applied(
                            ValueCodec.readOptional(in),
                            ValueCodec.readOptional(in),
                            readUnits(in),
                            in.bool(),
                            in.varint());
            case 1 -> new ConditionFailed(ValueCodec.readOptional(in));
            default -> new Invalid(in.text());
        };
    }

    private static SortedMap<Integer, Integer> readUnits(WireReader in) {
        SortedMap<Integer, Integer> units = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) units.put(in.varintAsInt(), in.varintAsInt());
        return units;
    }
}
