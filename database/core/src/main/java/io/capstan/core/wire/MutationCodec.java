package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import java.time.Duration;

/// Encodes mutations. Mutations with a context have separate kinds. An expiry precedes its put.
public enum MutationCodec implements Codec<Mutation> {
    INSTANCE;

    static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int PUT_SEEN = 3;
    private static final int DELETE_SEEN = 4;
    private static final int EXPIRES_AFTER = 5;
    private static final int EXPIRES_AT = 6;

    @Override
    public void write(Mutation value, WireWriter out) {
        if (value instanceof Mutation.Put put) write(put.expiry(), out);
        boolean seen = !value.context().isEmpty();
        switch (value) {
            case Mutation.Put put ->
                    out.u8(seen ? PUT_SEEN : PUT).bytes(put.key()).bytes(put.value());
            case Mutation.Delete delete -> out.u8(seen ? DELETE_SEEN : DELETE).bytes(delete.key());
        }
        if (seen) out.bytes(value.context());
    }

    private static void write(Expiry expiry, WireWriter out) {
        switch (expiry) {
            case Expiry.None unused -> {}
            case Expiry.After after -> out.u8(EXPIRES_AFTER).varint(after.ttl().toMillis());
            case Expiry.At at -> HybridTimeCodec.INSTANCE.write(at.time(), out.u8(EXPIRES_AT));
        }
    }

    @Override
    public Mutation read(WireReader in) {
        int kind = in.u8();
        if (kind != EXPIRES_AFTER && kind != EXPIRES_AT) return read(kind, in);
        Expiry expiry = expiry(kind, in);
        if (read(in.u8(), in) instanceof Mutation.Put put)
            return new Mutation.Put(put.key(), put.value(), put.context(), expiry);
        throw new MalformedDataException("a delete has an expiry");
    }

    private static Mutation read(int kind, WireReader in) {
        return switch (kind) {
            case PUT -> new Mutation.Put(in.bytes(), in.bytes());
            case DELETE -> new Mutation.Delete(in.bytes());
            case PUT_SEEN -> new Mutation.Put(in.bytes(), in.bytes(), context(in));
            case DELETE_SEEN -> new Mutation.Delete(in.bytes(), context(in));
            default -> throw new MalformedDataException("unknown kind of mutation: " + kind);
        };
    }

    private static Bytes context(WireReader in) {
        Bytes context = in.bytes();
        if (context.isEmpty())
            throw new MalformedDataException("the context of a mutation is empty");
        return context;
    }

    private static Expiry expiry(int kind, WireReader in) {
        try {
            return kind == EXPIRES_AFTER
                    ? new Expiry.After(Duration.ofMillis(in.varint()))
                    : new Expiry.At(HybridTimeCodec.INSTANCE.read(in));
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException(String.valueOf(e.getMessage()));
        }
    }
}
