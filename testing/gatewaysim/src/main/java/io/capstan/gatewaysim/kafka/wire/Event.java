package io.capstan.gatewaysim.kafka.wire;

import java.util.Optional;

/// The key and the value of a record. A tombstone has no value.
public record Event(String key, Optional<String> value) {
    public static Event of(String key, String value) {
        return new Event(key, Optional.of(value));
    }

    public static Event tombstone(String key) {
        return new Event(key, Optional.empty());
    }

    @Override
    public String toString() {
        return key + "=" + value.orElse("");
    }
}
