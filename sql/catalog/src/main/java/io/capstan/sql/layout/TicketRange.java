package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.SequenceDefinition;
import org.jspecify.annotations.Nullable;

/// The part of a sequence's counter that assigns its latest values to
/// [tickets][io.capstan.sql.store.KvTickets]: `last` has `lastValue`, and each ticket down to
/// `first` has one `increment` less.
///
/// @param earlier how many values the ranges of earlier leaders had
public record TicketRange(
        Bytes series, long first, long last, long increment, long earlier, long lastValue) {
    /// Null if the stored counter has none.
    public static @Nullable TicketRange in(@Nullable Bytes stored) {
        if (stored == null || stored.length() <= SequenceCounter.TICKETS_OFFSET) return null;
        var in = new WireReader(stored.slice(SequenceCounter.TICKETS_OFFSET, stored.length()));
        return new TicketRange(
                in.bytes(), in.i64(), in.i64(), in.i64(), in.i64(), stored.longAt(1));
    }

    /// Null also if it is of another series.
    public static @Nullable TicketRange in(@Nullable Bytes stored, Bytes series) {
        TicketRange range = in(stored);
        return range != null && range.series.equals(series) ? range : null;
    }

    public long valuesBefore(long ticket) {
        return earlier + ticket - first;
    }

    /// The whole counter.
    public Bytes encode() {
        return new WireWriter()
                .raw(new SequenceCounter(lastValue, true).encode(0))
                .bytes(series)
                .i64(first)
                .i64(last)
                .i64(increment)
                .i64(earlier)
                .take();
    }

    public boolean covers(long ticket) {
        return first <= ticket && ticket <= last;
    }

    public long valueOf(long ticket) {
        return lastValue + (ticket - last) * increment;
    }

    /// False if the sequence has been altered so that it would not give these values.
    public boolean fits(SequenceDefinition.Options options) {
        return increment == options.increment()
                && options.min() <= lastValue
                && lastValue <= options.max();
    }

    public TicketRange endingAt(long ticket) {
        return new TicketRange(series, first, ticket, increment, earlier, valueOf(ticket));
    }
}
