package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtValue;
import io.capstan.core.request.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/// What a read has found under a key of a [CrdtTable]. The methods take the fields that lead into
/// maps, or none for the key itself. A value of another type is refused with `CAP-1409`.
///
/// @param context what was read, for a removal of exactly that
public record CrdtRead(Optional<CrdtValue> value, Bytes context) {
    /// 0 if there is no value.
    public long counter(String... fields) {
        return find(CrdtValue.Counter.class, List.of(fields))
                .map(CrdtValue.Counter::value)
                .orElse(0L);
    }

    public Optional<String> register(String... fields) {
        return find(CrdtValue.Register.class, List.of(fields)).map(CrdtValue.Register::text);
    }

    public SortedSet<String> set(String... fields) {
        return find(CrdtValue.Set.class, List.of(fields))
                .map(CrdtValue.Set::elements)
                .orElse(Collections.emptySortedSet());
    }

    public SortedMap<String, CrdtValue> map(String... fields) {
        return find(CrdtValue.Map.class, List.of(fields))
                .map(CrdtValue.Map::fields)
                .orElse(Collections.emptySortedMap());
    }

    private <T extends CrdtValue> Optional<T> find(Class<T> type, List<String> path) {
        Optional<CrdtValue> found =
                path.isEmpty()
                        ? value
                        : find(CrdtValue.Map.class, path.subList(0, path.size() - 1))
                                .map(map -> map.fields().get(path.getLast()));
        return found.map(each -> as(type, each, path));
    }

    private static <T extends CrdtValue> T as(Class<T> type, CrdtValue found, List<String> path) {
        for (CrdtValue each :
                found instanceof CrdtValue.Mixed mixed ? mixed.values() : List.of(found))
            if (type.isInstance(each)) return type.cast(each);
        throw CapstanException.refused(
                ErrorCode.WRONG_TYPE,
                (path.isEmpty() ? "the key" : "field " + String.join(".", path))
                        + " is no "
                        + type.getSimpleName().toLowerCase(Locale.ROOT)
                        + "; value() has what it is");
    }
}
