package io.capstan.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A JSON value. Numbers keep their text, so nothing is rounded, and members keep their order.
public sealed interface Json {
    Json NULL = new Null();

    record Null() implements Json {}

    record Bool(boolean value) implements Json {}

    /// `text` is a number in JSON's grammar.
    record Num(String text) implements Json {}

    record Str(String value) implements Json {}

    record Arr(List<Json> elements) implements Json {}

    /// The map is not copied, so an answer can be built in place with [#put].
    record Obj(SequencedMap<String, Json> members) implements Json {
        public Obj() {
            this(new LinkedHashMap<>());
        }

        public @Nullable Json get(String name) {
            return members.get(name);
        }

        public Obj put(String name, Json value) {
            members.put(name, value);
            return this;
        }

        public Obj put(String name, String value) {
            return put(name, of(value));
        }

        public Obj put(String name, long value) {
            return put(name, of(value));
        }

        public Obj put(String name, boolean value) {
            return put(name, of(value));
        }
    }

    static Json of(String value) {
        return new Str(value);
    }

    static Json of(long value) {
        return new Num(Long.toString(value));
    }

    static Json of(boolean value) {
        return new Bool(value);
    }

    static Json of(List<? extends Json> elements) {
        return new Arr(List.copyOf(elements));
    }
}
