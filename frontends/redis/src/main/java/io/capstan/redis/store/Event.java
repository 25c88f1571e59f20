package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What the gateways of all nodes must hear of. Positions rise, but not by one.
///
/// @param isMessage whether `name` is the channel of a message; otherwise it is a key that a
///   blocked client waits for, and that has changed
public record Event(long position, boolean isMessage, Bytes name, Bytes payload) {
    /// Stands for all keys, after `FLUSHDB`.
    public static final Bytes ALL_KEYS = Bytes.EMPTY;

    public WireWriter write(WireWriter out) {
        return out.varint(position).bool(isMessage).bytes(name).bytes(payload);
    }

    public static Event read(WireReader in) {
        return new Event(in.varint(), in.bool(), in.bytes(), in.bytes());
    }
}
