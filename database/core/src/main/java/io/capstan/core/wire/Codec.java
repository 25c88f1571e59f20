package io.capstan.core.wire;

import io.capstan.core.Bytes;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Converts the values of one type to bytes and back. The surrounding frame or record carries the
/// version.
///
/// Rules
/// 1. `read(write(v))` equals `v`, and `write(read(b))` equals `b`: a value has one encoding.
/// 2. `read` of any other bytes throws [MalformedDataException] and nothing else, and allocates at
///    most a small multiple of the input.
public interface Codec<T> {
    void write(T value, WireWriter out);

    T read(WireReader in);

    /// Encodes a single value.
    default Bytes encode(T value) {
        WireWriter out = new WireWriter(64);
        write(value, out);
        return out.bytes();
    }

    /// Decodes a single value; throws [MalformedDataException] if more bytes follow it.
    default T decode(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        T value = read(in);
        in.requireEnd();
        return value;
    }

    static <T> Codec<T> of(BiConsumer<T, WireWriter> writer, Function<WireReader, T> reader) {
        return new Codec<>() {
            @Override
            public void write(T value, WireWriter out) {
                writer.accept(value, out);
            }

            @Override
            public T read(WireReader in) {
                return reader.apply(in);
            }
        };
    }

    static <T> Codec<Optional<T>> optional(Codec<T> codec) {
        return of(
                (value, out) -> {
                    out.bool(value.isPresent());
                    value.ifPresent(present -> codec.write(present, out));
                },
                in -> in.bool() ? Optional.of(codec.read(in)) : Optional.empty());
    }

    static <T> Codec<SortedMap<String, T>> byName(Codec<T> codec) {
        return of(
                (map, out) -> {
                    out.varint(map.size());
                    map.forEach((name, value) -> codec.write(value, out.text(name)));
                },
                in -> {
                    SortedMap<String, T> map = new TreeMap<>();
                    for (int i = in.count(); i > 0; i--) {
                        String name = in.text();
                        if (!map.isEmpty() && name.compareTo(map.lastKey()) <= 0)
                            throw new MalformedDataException("names are out of order");
                        map.put(name, codec.read(in));
                    }
                    return map;
                });
    }
}
