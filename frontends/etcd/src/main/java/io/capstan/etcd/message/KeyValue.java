package io.capstan.etcd.message;

import io.capstan.core.Bytes;

/// A key at one revision. After a deletion it has only `key` and `modRevision`.
public record KeyValue(
        Bytes key, long createRevision, long modRevision, long version, Bytes value, long lease) {
    public static KeyValue deleted(Bytes key, long revision) {
        return new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0);
    }

    public boolean exists() {
        return version > 0;
    }

    public KeyValue withoutValue() {
        return new KeyValue(key, createRevision, modRevision, version, Bytes.EMPTY, lease);
    }
}
