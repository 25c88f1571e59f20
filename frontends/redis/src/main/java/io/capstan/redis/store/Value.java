package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/// What a key holds: a type, a short header and a [Tree], whose meanings the type's commands
/// define. A change counts only once it is [saved][Database#save].
public final class Value {
    public static final long NEVER = 0;

    /// The header shares a row with the root of the tree.
    public static final int MAX_HEADER_BYTES = 64 << 10;

    private final Storage storage;
    private final Bytes area;
    private final Type type;
    private Bytes header = Bytes.EMPTY;
    private @Nullable Tree tree;

    Bytes key;
    long expiresAtMillis = NEVER;

    /// The time of its entry in the [Expiries], which may be earlier than it expires.
    long listedAtMillis = NEVER;

    /// Another number after each change, for `WATCH`.
    long version;

    /// Whether a blocked client wants to hear of the next change.
    boolean isAwaited;

    Value(Storage storage, Bytes area, Bytes key, Type type) {
        this.storage = storage;
        this.area = area;
        this.key = key;
        this.type = type;
    }

    public Bytes key() {
        return key;
    }

    public Type type() {
        return type;
    }

    public Bytes header() {
        return header;
    }

    public void setHeader(Bytes value) {
        if (value.length() > MAX_HEADER_BYTES) throw new IllegalArgumentException("a long header");
        storage.spend(value.length() / 64);
        storage.hold(3L * Math.max(0, value.length() - header.length()));
        header = value;
    }

    public Tree tree() {
        if (tree == null) tree = new Tree(storage, area);
        return tree;
    }

    /// [#NEVER], or the first millisecond after its life.
    public long expiresAtMillis() {
        return expiresAtMillis;
    }

    public void setExpiry(long atMillis) {
        expiresAtMillis = atMillis;
    }

    boolean exists() {
        return type != Type.NONE;
    }

    boolean isExpired() {
        return expiresAtMillis != NEVER && expiresAtMillis <= storage.nowMillis();
    }

    void discard() {
        if (tree != null) tree.discard();
    }

    @SuppressWarnings("EnumOrdinal")
    Bytes write() {
        WireWriter out = new WireWriter(32 + header.length());
        out.u8(type.ordinal()).bool(isAwaited).varint(version);
        out.varint(expiresAtMillis).varint(listedAtMillis).bytes(header);
        if (tree != null) tree.write(out);
        return out.take();
    }

    static Value read(Storage storage, Bytes area, Bytes key, Bytes row) {
        WireReader in = new WireReader(row);
        Value value = new Value(storage, area, key, Type.ALL.get(in.u8()));
        value.isAwaited = in.bool();
        value.version = in.varint();
        value.expiresAtMillis = in.varint();
        value.listedAtMillis = in.varint();
        value.header = in.bytes();
        if (in.remaining() > 0) value.tree = new Tree(storage, area, in);
        return value;
    }
}
