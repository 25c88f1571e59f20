package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The bytes of a string. A short string is the header of its value. A long one has its length
/// there, and chunks in the tree, so that reading or writing a range costs only that range. Bytes
/// that no chunk has are zero.
public record StringValue(Database database, Value value) {
    public static final int MAX_BYTES = 512 << 20;

    static final int CHUNK_BYTES = 16 << 10;

    /// Throws `WRONGTYPE` for another type.
    public static @Nullable StringValue find(Database database, Bytes key) {
        Value value = database.find(key, Type.STRING);
        return value == null ? null : new StringValue(database, value);
    }

    /// The key's string, or an empty one that is not saved yet.
    public static StringValue open(Database database, Bytes key) {
        return new StringValue(database, database.open(key, Type.STRING));
    }

    /// A string that replaces the key's value once it is saved.
    public static StringValue create(Database database, Bytes key, Bytes content) {
        StringValue created = new StringValue(database, database.create(key, Type.STRING));
        created.write(0, content);
        return created;
    }

    private boolean isChunked() {
        return !value.tree().isEmpty();
    }

    public int length() {
        return isChunked() ? (int) value.header().longAt(0) : value.header().length();
    }

    /// All bytes, for a reply.
    public Bytes read() {
        database.requireReplyFits(length());
        return read(0, length());
    }

    /// The range must lie within the string.
    public Bytes read(int from, int until) {
        database.spend((until - from) / 64);
        if (!isChunked()) return value.header().slice(from, until);
        byte[] result = new byte[until - from];
        for (int start = from - from % CHUNK_BYTES; start < until; start += CHUNK_BYTES) {
            Bytes chunk = chunk(start);
            int first = Math.max(from - start, 0);
            int end = Math.min(until - start, chunk.length());
            if (first < end) chunk.slice(first, end).copyTo(result, start + first - from);
        }
        return Bytes.wrap(result);
    }

    /// Overwrites bytes, and extends the string if it ends earlier.
    public void write(long offset, Bytes content) {
        if (offset > MAX_BYTES - content.length())
            throw RedisError.of("string exceeds maximum allowed size (proto-max-bulk-len)");
        int from = (int) offset;
        int until = from + content.length();
        int length = Math.max(length(), until);
        if (length <= CHUNK_BYTES) {
            value.setHeader(overwritten(value.header(), from, content));
            return;
        }
        if (!isChunked()) value.tree().put(Bytes.ofLong(0), value.header());
        value.setHeader(Bytes.ofLong(length));
        for (int start = from - from % CHUNK_BYTES; start < until; start += CHUNK_BYTES) {
            int first = Math.max(from, start);
            Bytes part = content.slice(first - from, Math.min(until, start + CHUNK_BYTES) - from);
            value.tree().put(Bytes.ofLong(start), overwritten(chunk(start), first - start, part));
        }
    }

    /// Appends zeros up to this length. They need at most one chunk.
    void extend(int length) {
        if (length > length()) write(length - 1, Bytes.wrap(new byte[1]));
    }

    /// Bytes that are stored together, and their offset in the string.
    record Piece(int start, Bytes bytes) {
        int end() {
            return start + bytes.length();
        }
    }

    /// The first stored bytes in a range. It skips absent chunks at no cost.
    @Nullable Piece firstPiece(int from, int until) {
        if (!isChunked()) return clipped(0, value.header(), from, until);
        long rank = value.tree().rankOf(Bytes.ofLong(from - from % CHUNK_BYTES));
        for (; from < until && rank < value.tree().size(); rank++) {
            Item chunk = value.tree().at(rank);
            int start = (int) chunk.key().longAt(0);
            Piece piece = clipped(start, chunk.value(), from, until);
            if (piece != null || start >= until) return piece;
        }
        return null;
    }

    private static @Nullable Piece clipped(int start, Bytes chunk, int from, int until) {
        int first = Math.max(from - start, 0);
        int end = Math.min(until - start, chunk.length());
        return first < end ? new Piece(start + first, chunk.slice(first, end)) : null;
    }

    /// What is stored from `start`, a multiple of [#CHUNK_BYTES], on.
    Bytes chunk(int start) {
        if (!isChunked()) return start == 0 ? value.header() : Bytes.EMPTY;
        return Objects.requireNonNullElse(value.tree().get(Bytes.ofLong(start)), Bytes.EMPTY);
    }

    private static Bytes overwritten(Bytes old, int offset, Bytes content) {
        if (offset == 0 && content.length() >= old.length()) return content;
        byte[] result = new byte[Math.max(old.length(), offset + content.length())];
        old.copyTo(result, 0);
        content.copyTo(result, offset);
        return Bytes.wrap(result);
    }
}
