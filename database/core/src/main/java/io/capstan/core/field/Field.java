package io.capstan.core.field;

import io.capstan.core.Bytes;
import java.util.Optional;
import java.util.function.Function;

/// The tag and the type of one of a value's [Fields]. A tag never changes its meaning.
///
/// @param decoder gives nothing for bytes that this release cannot interpret
public record Field<T>(int tag, Function<T, Bytes> encoder, Function<Bytes, Optional<T>> decoder) {
    public static Field<Bytes> ofBytes(int tag) {
        return new Field<>(tag, value -> value, Optional::of);
    }

    public static Field<String> ofText(int tag) {
        return new Field<>(tag, Bytes::utf8, bytes -> Optional.of(bytes.utf8()));
    }

    /// A number that is not negative.
    public static Field<Long> ofNumber(int tag) {
        return new Field<>(
                tag,
                Bytes::ofLong,
                bytes ->
                        bytes.length() == Long.BYTES && bytes.longAt(0) >= 0
                                ? Optional.of(bytes.longAt(0))
                                : Optional.empty());
    }

    /// It says all by being there.
    public static Field<Boolean> ofFlag(int tag) {
        return new Field<>(tag, value -> Bytes.EMPTY, bytes -> Optional.of(true));
    }
}
