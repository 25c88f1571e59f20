package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One change in a stream. The images are those of the stream's view.
///
/// @param isExpiry the time to live removed the item
public record StreamRecord(
        long number,
        long millis,
        Event event,
        boolean isExpiry,
        Item key,
        @Nullable Item before,
        @Nullable Item after) {
    private static final int VERSION = 1;

    /// The position of each is stored.
    public enum Event {
        INSERT,
        MODIFY,
        REMOVE
    }

    static StreamRecord of(
            long number,
            long millis,
            ItemChange change,
            ChangeStream.ViewType view,
            boolean isExpiry) {
        Item before = change.before();
        Item after = change.after();
        Event event = before == null ? Event.INSERT : after == null ? Event.REMOVE : Event.MODIFY;
        Item key = Objects.requireNonNullElse(before, after).only(change.rules().key().names());
        return new StreamRecord(
                number,
                millis,
                event,
                isExpiry,
                key,
                view.hasOld() ? before : null,
                view.hasNew() ? after : null);
    }

    Bytes encode() {
        WireWriter out =
                ValueCodec.writeChoice(
                                new WireWriter().u8(VERSION).varint(number).varint(millis), event)
                        .bool(isExpiry);
        return ValueCodec.writeOptional(
                        ValueCodec.writeOptional(ValueCodec.writeItem(out, key), before), after)
                .take();
    }

    static StreamRecord decode(Bytes bytes) {
        WireReader in = ValueCodec.versioned(bytes, VERSION);
        return new StreamRecord(
                in.varint(),
                in.varint(),
                ValueCodec.readChoice(in, Event.values()),
                in.bool(),
                ValueCodec.readItem(in),
                ValueCodec.readOptional(in),
                ValueCodec.readOptional(in));
    }
}
