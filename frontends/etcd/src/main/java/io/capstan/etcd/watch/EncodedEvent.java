package io.capstan.etcd.watch;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A change of one key. It is encoded once, however many watchers get it.
public final class EncodedEvent {
    private final KeyValue kv;
    private final @Nullable KeyValue previous;
    private @Nullable Bytes plain;
    private @Nullable Bytes withPrevious;

    EncodedEvent(Watch.Event event) {
        kv = Objects.requireNonNull(event.kv());
        previous = event.prevKv();
    }

    public KeyValue kv() {
        return kv;
    }

    /// About what it takes in memory.
    long bytes() {
        return 200
                + 2L
                        * (kv.key().length()
                                + kv.value().length()
                                + (previous == null ? 0 : previous.value().length()));
    }

    Bytes encoded(boolean wantsPrevious) {
        if (!wantsPrevious || previous == null) {
            if (plain == null) plain = Protobuf.encode(Watch.Event.of(kv, null));
            return plain;
        }
        if (withPrevious == null) withPrevious = Protobuf.encode(Watch.Event.of(kv, previous));
        return withPrevious;
    }
}
