package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The type `hstore`. Its binary format is the number of pairs, then each key and value after its
/// length, which is -1 for NULL.
final class HstoreType implements TypeHandler<Hstore> {
    /// The heap that the shortest pairs take for each character or byte of input.
    private static final long HEAP_PER_CHARACTER = 16;

    @Override
    public Class<Hstore> valueClass() {
        return Hstore.class;
    }

    @Override
    public Hstore parse(SqlType type, String text, TypeContext context) {
        reserve(text.length(), context);
        return HstoreText.parse(text);
    }

    private static void reserve(int length, TypeContext context) {
        context.reserveValue(Math.min(HEAP_PER_CHARACTER * length, ValueLimits.MAX_HEAP_BYTES));
    }

    @Override
    public String format(SqlType type, Hstore value, TypeContext context) {
        return HstoreText.format(value);
    }

    @Override
    public Hstore receive(WireReader in, SqlType type, TypeContext context) {
        reserve(in.remaining(), context);
        var result = new Hstore.Builder();
        for (long left = Integer.toUnsignedLong(in.i32()); left > 0; left--)
            result.add(read(in), read(in));
        return result.build();
    }

    private static @Nullable String read(WireReader in) {
        int length = in.i32();
        return length < 0 ? null : Utf8.decode(in.raw(length));
    }

    @Override
    public void send(WireWriter out, SqlType type, Hstore value, TypeContext context) {
        out.i32(value.pairs().size());
        for (Bytes part : parts(value)) {
            if (part == null) out.i32(-1);
            else out.i32(part.length()).raw(part);
        }
    }

    /// As in PostgreSQL, the characters of all keys and values decide first, and then how they are
    /// divided.
    @Override
    public void writeKey(WireWriter out, SqlType type, Hstore value) {
        var characters = new WireWriter();
        var lengths = new WireWriter();
        for (Bytes part : parts(value)) {
            if (part != null) characters.raw(part);
            lengths.i32(part == null ? 1 : 2 * part.length());
        }
        KeyEncoding.bytes(out, characters.take()).i32(value.pairs().size()).raw(lengths.take());
    }

    private static List<@Nullable Bytes> parts(Hstore hstore) {
        List<@Nullable Bytes> parts = new ArrayList<>();
        hstore.pairs()
                .forEach((key, value) -> {
                    parts.add(Bytes.utf8(key));
                    parts.add(value == null ? null : Bytes.utf8(value));
                });
        return parts;
    }

    @Override
    public long sizeBytes(Hstore value) {
        return value.sizeBytes();
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (!to.is(SqlType.JSON) && !to.is(SqlType.JSONB)) return null;
        return new Conversion(
                CastContext.EXPLICIT,
                false,
                true,
                (value, context) ->
                        TextFormat.parse(to, ((Hstore) value).toJson(JsonText::quote), context));
    }
}
