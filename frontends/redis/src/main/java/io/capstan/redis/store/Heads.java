package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The head rows of one generation of keys, with the changes of the present run.
final class Heads {
    final Bytes area;
    final Bytes prefix;
    final Expiries expiries;

    private final Storage storage;

    /// By name. Empty for a key without a row.
    private final Map<Bytes, Optional<Value>> known = new LinkedHashMap<>();

    /// The row key and the name of each changed key.
    private final NavigableMap<Bytes, Bytes> changed = new TreeMap<>();

    /// A long call remembers only this one of the absent keys: a cleanup tries several for each
    /// job.
    private @Nullable Bytes lastAbsent;

    Heads(Storage storage) {
        this.storage = storage;
        area = RowKeys.generation(storage.state.generation);
        prefix = RowKeys.heads(area);
        expiries = new Expiries(storage, area);
    }

    /// Also an expired value, and one of the type `NONE`.
    @Nullable Value get(Bytes key) {
        storage.spend(1 + key.length() / 32);
        if (key.length() > Database.MAX_KEY_BYTES) return null;
        Optional<Value> value = known.get(key);
        if (value == null) {
            if (Objects.equals(key, lastAbsent)) return null;
            value = storage.rows.value(RowKeys.hashed(prefix, key)).map(row -> held(key, row));
            if (value.isEmpty() && storage.limits != null && storage.limits.isLong()) {
                lastAbsent = key;
                return null;
            }
            storage.hold(Storage.OBJECT_BYTES + key.length());
            known.put(key, value);
        }
        return value.orElse(null);
    }

    private Value held(Bytes key, Bytes row) {
        storage.hold(Storage.OBJECT_BYTES + 2L * row.length());
        return Value.read(storage, area, key, row);
    }

    /// Null removes the row.
    void set(Bytes key, @Nullable Value value) {
        storage.requireWritable();
        storage.spend(Storage.UNITS_PER_STEP / 2);
        known.put(key, Optional.ofNullable(value));
        if (changed.put(RowKeys.hashed(prefix, key), key) == null)
            storage.hold(3L * (Storage.OBJECT_BYTES + key.length()));
    }

    /// Passes row keys and values in the order of the hashes, while `visitor` returns true.
    void scan(Bytes from, BiPredicate<Bytes, Value> visitor) {
        write();
        storage.rows.scan(
                new KeyRange(from, prefix.prefixEnd()),
                row -> {
                    Bytes key = RowKeys.nameOf(prefix, row.key());
                    return visitor.test(row.key(), Value.read(storage, area, key, row.value()));
                });
    }

    void write() {
        changed.forEach((row, key) ->
                Objects.requireNonNull(known.get(key))
                        .ifPresentOrElse(
                                value -> storage.put(row, value.write()),
                                () -> storage.rows.delete(row)));
        changed.clear();
        expiries.root().write();
    }
}
