package io.capstan.redis.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.store.Event;
import io.capstan.redis.store.EventLog;
import java.util.ArrayList;
import java.util.List;

/// The events of a database after some position.
///
/// @param areIncomplete whether earlier ones after that position have been removed
/// @param until the position after which the next ones come
public record Events(boolean areIncomplete, long until, List<Event> events) {
    /// An answer ends before so many bytes, unless it has only one event.
    private static final int MAX_BYTES = 1 << 20;

    /// A query whose output is empty while there is nothing new.
    public static ProgramCall after(long position) {
        return DatabaseProgram.call(
                new WireWriter(10).u8(DatabaseProgram.EVENTS).varint(position).take());
    }

    static Bytes read(EventLog log, long position) {
        if (log.position() <= position) return Bytes.EMPTY;
        WireWriter out = new WireWriter().bool(log.hasLostEventsAfter(position));
        out.varint(log.position());
        log.readAfter(
                position,
                event -> {
                    boolean fits = out.size() <= 10 || out.size() + event.length() <= MAX_BYTES;
                    if (fits) out.raw(event);
                    return fits;
                });
        return out.take();
    }

    public static Events decode(Bytes output) {
        WireReader in = new WireReader(output);
        boolean areIncomplete = in.bool();
        long latest = in.varint();
        List<Event> events = new ArrayList<>();
        while (in.remaining() > 0) events.add(Event.read(in));
        return new Events(
                areIncomplete, events.isEmpty() ? latest : events.getLast().position(), events);
    }
}
