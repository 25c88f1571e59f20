package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Item;

/// The id of an entry: two unsigned numbers. Its [bytes][#bytes] sort as it does.
record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    static final StreamId MIN = new StreamId(0, 0);
    static final StreamId MAX = new StreamId(-1, -1);

    static final int BYTES = 16;

    /// A missing sequence number is 0.
    static StreamId parse(Bytes word) {
        return parse(word, 0);
    }

    private static StreamId parse(Bytes word, long missingSequence) {
        String text = Texts.quoted(word);
        if (text.length() < word.length()) throw invalid();
        int dash = text.indexOf('-');
        try {
            if (dash < 0) return new StreamId(Long.parseUnsignedLong(text), missingSequence);
            return new StreamId(
                    Long.parseUnsignedLong(text.substring(0, dash)),
                    Long.parseUnsignedLong(text.substring(dash + 1)));
        } catch (NumberFormatException _) {
            throw invalid();
        }
    }

    /// Also accepts `-` and `+`.
    static StreamId parseBound(Bytes word, long missingSequence) {
        return switch (Texts.quoted(word)) {
            case "-" -> MIN;
            case "+" -> MAX;
            default -> parse(word, missingSequence);
        };
    }

    /// The first id of a range. `(` excludes the id after it.
    static StreamId parseStart(Bytes word) {
        if (!isExclusive(word)) return parseBound(word, 0);
        StreamId id = parse(word.slice(1, word.length()), 0);
        if (id.equals(MAX)) throw RedisError.of("invalid start ID for the interval");
        return id.next();
    }

    /// The last id of a range.
    static StreamId parseEnd(Bytes word) {
        if (!isExclusive(word)) return parseBound(word, -1);
        StreamId id = parse(word.slice(1, word.length()), -1);
        if (id.equals(MIN)) throw RedisError.of("invalid end ID for the interval");
        return id.previous();
    }

    private static boolean isExclusive(Bytes word) {
        return word.length() > 1 && word.at(0) == '(';
    }

    private static RedisError invalid() {
        return RedisError.of("Invalid stream ID specified as stream command argument");
    }

    /// The id with which a key of the tree ends.
    static StreamId of(Item item) {
        return at(item.key(), item.key().length() - BYTES);
    }

    static StreamId at(Bytes bytes, int offset) {
        return new StreamId(bytes.longAt(offset), bytes.longAt(offset + Long.BYTES));
    }

    static StreamId read(WireReader in) {
        return at(in.bytes(), 0);
    }

    Bytes bytes() {
        return Bytes.ofLong(millis).concat(Bytes.ofLong(sequence));
    }

    StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    Reply reply() {
        return Reply.of(toString());
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
