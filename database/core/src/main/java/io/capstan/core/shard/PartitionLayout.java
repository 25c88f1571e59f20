package io.capstan.core.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import java.util.Optional;
import java.util.stream.Stream;

/// Which keys of a directory table belong to which partition. Such a key consists of the `head`,
/// the partition's [prefix][PartitionFormat], and any rest. So a partition is one *span* of keys.
/// Other keys belong to no partition.
///
/// A key-value table has an empty head: the span of `acme` is `acme/` up to `acme0`. SQL uses a
/// head to keep its own rows apart.
///
/// Invariant: no shard of the table begins inside a span.
@Internal
public record PartitionLayout(PartitionFormat format, Bytes head) {
    public static final PartitionLayout KEY_VALUE =
            new PartitionLayout(PartitionFormat.PATH, Bytes.EMPTY);

    /// A table with a longer head is refused.
    public static final int MAX_HEAD_BYTES = 8;

    public KeyRange span(Bytes prefix) {
        Bytes start = head.concat(prefix);
        return new KeyRange(start, start.prefixEnd());
    }

    /// The prefix of the key's partition.
    public Optional<Bytes> prefixIn(Bytes key) {
        return key.startsWith(head)
                ? format.prefixIn(key.slice(head.length(), key.length()))
                : Optional.empty();
    }

    /// The prefix of the partition whose span this is.
    public Optional<Bytes> prefixOf(KeyRange range) {
        return prefixIn(range.from()).filter(prefix -> span(prefix).equals(range));
    }

    /// Whether a shard that began here would divide a partition.
    public boolean divides(Bytes boundary) {
        return prefixIn(boundary)
                .filter(prefix -> !span(prefix).from().equals(boundary))
                .isPresent();
    }

    /// Where to split a shard instead of at `key`: before the key's partition, or else after it.
    /// Empty if the shard has nothing but that partition.
    public Optional<Bytes> edgeNear(Bytes key, KeyRange shard) {
        return prefixIn(key)
                .map(this::span)
                .map(span -> Stream.of(span.from(), span.until()))
                .orElseGet(() -> Stream.of(key))
                .filter(edge -> edge.compareTo(shard.from()) > 0 && shard.contains(edge))
                .findFirst();
    }
}
