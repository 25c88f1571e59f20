package io.capstan.core.shard;

import io.capstan.core.Bytes;
import java.nio.ByteBuffer;

/// Converts keys to routing keys. Rows are ordered and split into shards by their routing keys.
///
/// A routing key contains the key itself. So the rows of a hash table are ordered by their hashes,
/// and a range of the hash space can be split like any other range.
public enum Partitioning {
    /// Eight bytes of hash, then the key.
    HASH {
        @Override
        public Bytes routingKey(Bytes key) {
            byte[] routingKey = new byte[Long.BYTES + key.length()];
            ByteBuffer.wrap(routingKey).putLong(0, KeyHash.of(key));
            key.copyTo(routingKey, Long.BYTES);
            return Bytes.wrap(routingKey);
        }

        @Override
        public Bytes key(Bytes routingKey) {
            return routingKey.slice(Long.BYTES, routingKey.length());
        }
    },
    /// The unchanged key.
    RANGE {
        @Override
        public Bytes routingKey(Bytes key) {
            return key;
        }

        @Override
        public Bytes key(Bytes routingKey) {
            return routingKey;
        }
    };

    public abstract Bytes routingKey(Bytes key);

    /// The key from which [#routingKey] was computed.
    public abstract Bytes key(Bytes routingKey);
}
