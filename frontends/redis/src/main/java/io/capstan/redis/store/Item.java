package io.capstan.redis.store;

import io.capstan.core.Bytes;

/// An element of a [Tree]. The items of a list have empty keys.
public record Item(Bytes key, Bytes value) {
    public int bytes() {
        return key.length() + value.length() + 2;
    }
}
