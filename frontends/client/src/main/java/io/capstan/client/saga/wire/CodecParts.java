package io.capstan.client.saga.wire;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// What the codecs of sagas are made of.
public final class CodecParts {
    public static final Codec<String> TEXT = of((text, out) -> out.text(text), WireReader::text);
    public static final Codec<Long> COUNT = of((n, out) -> out.varint(n), WireReader::varint);
    public static final Codec<Duration> DURATION =
            of((time, out) -> out.varint(time.toMillis()), in -> Duration.ofMillis(in.varint()));
    public static final Codec<Instant> INSTANT =
            of((time, out) -> out.i64(time.toEpochMilli()), in -> Instant.ofEpochMilli(in.i64()));

    private CodecParts() {}

    /// What a constructor refuses counts as malformed.
    public static <T> Codec<T> of(
            BiConsumer<T, WireWriter> writer, Function<WireReader, T> reader) {
        return new Codec<>() {
            @Override
            public void write(T value, WireWriter out) {
                writer.accept(value, out);
            }

            @Override
            public T read(WireReader in) {
                try {
                    return reader.apply(in);
                } catch (IllegalArgumentException invalid) {
                    throw new MalformedDataException(String.valueOf(invalid.getMessage()));
                }
            }
        };
    }

    /// Puts the version of the format first.
    public static <T> Codec<T> versioned(
            int version, BiConsumer<T, WireWriter> writer, Function<WireReader, T> reader) {
        return of(
                (value, out) -> writer.accept(value, out.u8(version)),
                in -> {
                    int found = in.u8();
                    if (found != version) throw unknown("format", found);
                    return reader.apply(in);
                });
    }

    public static <T> Codec<Optional<T>> optional(Codec<T> codec) {
        return of(
                (value, out) -> {
                    out.bool(value.isPresent());
                    value.ifPresent(present -> codec.write(present, out));
                },
                in -> in.bool() ? Optional.of(codec.read(in)) : Optional.empty());
    }

    /// Writes a constant as its position.
    @SuppressWarnings("EnumOrdinal")
    public static <T extends Enum<T>> Codec<T> constants(T[] all) {
        return of(
                (value, out) -> out.u8(value.ordinal()),
                in -> {
                    int position = in.u8();
                    if (position >= all.length) throw unknown("constant", position);
                    return all[position];
                });
    }

    /// For maps that are sorted by name.
    static <T> Codec<Map<String, T>> byName(Codec<T> codec) {
        return of(
                (map, out) -> {
                    out.varint(map.size());
                    map.forEach((name, value) -> codec.write(value, out.text(name)));
                },
                in -> {
                    TreeMap<String, T> map = new TreeMap<>();
                    for (int left = in.count(); left > 0; left--)
                        map.put(in.text(), codec.read(in));
                    return map;
                });
    }

    static MalformedDataException unknown(String what, int number) {
        return new MalformedDataException("a saga has the unknown " + what + " " + number);
    }
}
