package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Shortens keys that the store would refuse: to their **head**, followed by the SHA-256 of the
/// rest. The hash leaves out the storage id, which conversions and checks replace.
///
/// So lookups and unique keys need nothing else. Keys with different heads keep their order. A scan
/// sorts those with the same head by their rows. These bytes are stored: never change them.
public final class ShortenedKeys {
    /// Leaves room for the key of a row behind a shortened key.
    public static final int HEAD_BYTES = 3_900;

    private ShortenedKeys() {}

    public static Bytes shorten(Bytes key) {
        return key.length() <= RequestLimits.MAX_KEY_BYTES
                ? key
                : head(key).concat(hash(key.slice(HEAD_BYTES, key.length())));
    }

    /// The key of an entry in an index that is not unique. Long `values` stay its prefix if a hash
    /// fits behind them: the checks of constraints search by them.
    public static Bytes ofEntry(Bytes values, Bytes pointer) {
        Bytes whole = values.concat(pointer);
        return shorten(
                whole.length() > RequestLimits.MAX_KEY_BYTES && isLong(values)
                        ? values.concat(hash(pointer))
                        : whole);
    }

    private static Bytes hash(Bytes key) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(key.toArray()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Whether it is shortened, or may share its head with such a key.
    public static boolean isLong(Bytes key) {
        return key.length() > HEAD_BYTES;
    }

    public static Bytes head(Bytes key) {
        return isLong(key) ? key.slice(0, HEAD_BYTES) : key;
    }

    /// The stored keys among which those of a range of whole keys lie.
    public static KeyRange widen(Bytes from, Bytes until) {
        return new KeyRange(head(from), isLong(until) ? head(until).prefixEnd() : until);
    }
}
