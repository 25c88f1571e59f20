package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An enum. A value is the key of its label: bytes that sort in the order of the labels.
///
/// Invariants
/// 1. A label keeps its key for ever. So neither a new nor a renamed label changes a stored row,
///    and shards compare values without knowing the labels.
/// 2. No key is empty or ends with the byte 0. So there is another key between any two.
public final class EnumType implements UserType {
    /// One value. `sortOrder` only serves `pg_enum`.
    public record Label(int oid, String text, Bytes key, float sortOrder) {}

    private final Identity identity;
    private final List<Label> labels;
    private final Map<String, Bytes> keys = new LinkedHashMap<>();
    private final Map<Bytes, String> texts = new LinkedHashMap<>();

    /// The labels are in their order.
    public EnumType(Identity identity, List<Label> labels) {
        this.identity = identity;
        this.labels = List.copyOf(labels);
        for (Label label : labels) {
            keys.put(label.text(), label.key());
            texts.put(label.key(), label.text());
        }
    }

    @Override
    public Identity identity() {
        return identity;
    }

    public List<Label> labels() {
        return labels;
    }

    Bytes parse(String text) {
        Bytes key = keys.get(text);
        if (key != null) return key;
        throw SqlErrors.of(
                        SqlState.INVALID_TEXT_REPRESENTATION,
                        "invalid input value for enum %s: \"%s\"",
                        identity.displayName(),
                        text)
                .because(SqlException.Reason.UNKNOWN_LABEL);
    }

    String format(Bytes key) {
        String text = texts.get(key);
        if (text != null) return text;
        throw SqlErrors.of(
                SqlState.INVALID_BINARY_REPRESENTATION,
                "invalid internal value for enum %s: %s",
                identity.displayName(),
                key.hex());
    }

    /// A key between two others; null stands for an open end. Labels are mostly added at the end,
    /// so keys grow there by one byte for every 254 labels.
    public static Bytes keyBetween(@Nullable Bytes lower, @Nullable Bytes upper) {
        var key = new WireWriter();
        boolean bounded = upper != null;
        for (int i = 0; ; i++) {
            int low = byteAt(lower, i);
            int high = bounded ? byteAt(upper, i) : 256;
            if (high - low > 1) return key.u8(upper == null ? low + 1 : (low + high) / 2).take();
            key.u8(low);
            bounded &= low == high;
        }
    }

    private static int byteAt(@Nullable Bytes key, int index) {
        return key == null || index >= key.length() ? 0 : key.at(index) & 0xff;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EnumType type && type.identity.equals(identity);
    }

    @Override
    public int hashCode() {
        return identity.hashCode();
    }
}
