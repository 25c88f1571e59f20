package io.capstan.core.field;

import io.capstan.core.Bytes;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The tagged fields of a request, refusal, policy, role, job's note or step of a commit. A reader
/// asks for those that it knows, and so skips those of later releases.
///
/// `docs/internals/compatibility.md` says how to add one.
public record Fields(SortedMap<Integer, Bytes> byTag) {
    public static final Fields NONE = new Fields(new TreeMap<>());

    public Fields {
        byTag = Collections.unmodifiableSortedMap(new TreeMap<>(byTag));
    }

    public boolean isEmpty() {
        return byTag.isEmpty();
    }

    public boolean has(Field<?> field) {
        return byTag.containsKey(field.tag());
    }

    public <T> Optional<T> get(Field<T> field) {
        return Optional.ofNullable(byTag.get(field.tag())).flatMap(field.decoder());
    }

    public <T> Fields with(Field<T> field, T value) {
        SortedMap<Integer, Bytes> all = new TreeMap<>(byTag);
        all.put(field.tag(), field.encoder().apply(value));
        return new Fields(all);
    }

    /// For the text of the record that has them.
    public String asLastComponent() {
        return isEmpty() ? "" : ", fields=" + byTag;
    }
}
