package io.capstan.core.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/// How the keys of a directory table begin with the name of their partition. The *prefix* of a
/// partition is its name in that form. The catalog stores the position of a format in this list.
///
/// | format | name | prefix |
/// | --- | --- | --- |
/// | `PATH` | `acme` | `acme/` |
/// | `SQL_INTEGER` | `258` | `01 82 01 02` |
/// | `SQL_TEXT` | `eu` | `01 65 75 00` |
/// | `SQL_UUID` | the usual 36 characters | `01` and its 16 bytes |
///
/// Those for SQL are the engine's encodings of an ascending key column.
///
/// Invariant: no prefix begins with another one.
@Internal
public enum PartitionFormat {
    PATH("text without '/'") {
        @Override
        Optional<Bytes> encode(String name) {
            return name.contains("/") ? Optional.empty() : Optional.of(Bytes.utf8(name + "/"));
        }

        @Override
        String decode(Bytes prefix) {
            return prefix.slice(0, prefix.length() - 1).utf8();
        }

        @Override
        int valueLength(Bytes key) {
            return lengthThrough(key, '/');
        }
    },

    SQL_INTEGER("an integer") {
        @Override
        Optional<Bytes> encode(String name) {
            if (!name.matches("-?[0-9]+") || new BigInteger(name).bitLength() >= Long.SIZE)
                return Optional.empty();
            long value = Long.parseLong(name);
            int length = Long.BYTES - Long.numberOfLeadingZeros(value < 0 ? ~value : value) / 8;
            byte[] head = {PRESENT, (byte) (value < 0 ? ZERO - 1 - length : ZERO + length)};
            return Optional.of(
                    Bytes.wrap(head)
                            .concat(Bytes.ofLong(value).slice(Long.BYTES - length, Long.BYTES)));
        }

        @Override
        String decode(Bytes prefix) {
            long value = (prefix.at(1) & 0xff) < ZERO ? -1 : 0;
            for (int i = 2; i < prefix.length(); i++) value = value << 8 | (prefix.at(i) & 0xff);
            return Long.toString(value);
        }

        @Override
        int valueLength(Bytes key) {
            int first = key.length() < 2 ? ZERO : key.at(1) & 0xff;
            return 2 + (first < ZERO ? ZERO - 1 - first : first - ZERO);
        }
    },

    SQL_TEXT("text") {
        @Override
        Optional<Bytes> encode(String name) {
            return Optional.of(Bytes.utf8("\1" + name + "\0"));
        }

        @Override
        String decode(Bytes prefix) {
            return prefix.slice(1, prefix.length() - 1).utf8();
        }

        @Override
        int valueLength(Bytes key) {
            return lengthThrough(key, 0);
        }
    },

    SQL_UUID("a UUID") {
        @Override
        Optional<Bytes> encode(String name) {
            if (!name.toLowerCase(Locale.ROOT).matches("[0-9a-f]{8}(-[0-9a-f]{4}){4}[0-9a-f]{8}"))
                return Optional.empty();
            UUID value = UUID.fromString(name);
            return Optional.of(
                    Bytes.wrap(new byte[] {PRESENT})
                            .concat(Bytes.ofLong(value.getMostSignificantBits()))
                            .concat(Bytes.ofLong(value.getLeastSignificantBits())));
        }

        @Override
        String decode(Bytes prefix) {
            return new UUID(prefix.longAt(1), prefix.longAt(1 + Long.BYTES)).toString();
        }

        @Override
        int valueLength(Bytes key) {
            return 1 + 2 * Long.BYTES;
        }
    };

    /// A partition with a longer name can hold rows, but gets no entry in the directory.
    public static final int MAX_NAME_BYTES = 128;

    /// In SQL, the first byte of a value; every other one is a NULL.
    private static final byte PRESENT = 1;

    /// The second byte of the integer 0. Others add or subtract the number of bytes that follow.
    private static final int ZERO = 0x80;

    private final String names;

    PartitionFormat(String names) {
        this.names = names;
    }

    abstract Optional<Bytes> encode(String name);

    abstract String decode(Bytes prefix);

    /// More than the key has, if the key ends within the value.
    abstract int valueLength(Bytes key);

    /// Empty if no entry can have this name; [#nameRule] says which can.
    public Optional<Bytes> prefixOf(String name) {
        if (name.isEmpty()
                || Bytes.utf8(name).length() > MAX_NAME_BYTES
                || name.chars().anyMatch(Character::isISOControl)) return Optional.empty();
        return encode(name);
    }

    public String nameRule() {
        return this == PATH || this == SQL_TEXT
                ? names + ", of 1 to " + MAX_NAME_BYTES + " bytes and without control characters"
                : names;
    }

    public String nameOf(Bytes prefix) {
        return isNull(prefix) ? "NULL" : decode(prefix);
    }

    /// The prefix with which the key begins; empty if the key ends before its partition's name.
    public Optional<Bytes> prefixIn(Bytes key) {
        int length = isNull(key) ? 1 : valueLength(key);
        return length <= key.length() ? Optional.of(key.slice(0, length)) : Optional.empty();
    }

    private boolean isNull(Bytes key) {
        return this != PATH && !key.isEmpty() && key.at(0) != PRESENT;
    }

    private static int lengthThrough(Bytes key, int last) {
        int at = 0;
        while (at < key.length() && key.at(at) != last) at++;
        return at + 1;
    }
}
