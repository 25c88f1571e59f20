package io.capstan.core.crdt;

import io.capstan.core.wire.MalformedDataException;
import java.util.ArrayList;
import java.util.List;

/// One step of a [CrdtUpdate].
///
/// @param path the fields that lead to what it changes; empty for the key itself
/// @param text the element, the register's text, or the JSON of a whole value
record Change(Kind kind, List<String> path, String text, long amount) {
    enum Kind {
        INCREMENT(0),
        ASSIGN(1),
        ADD(2),
        REMOVE(3),
        DELETE(4),

        /// Deletes the key and gives it a whole value. It is the only step of its update.
        REPLACE(5);

        /// In requests.
        final int number;

        Kind(int number) {
            this.number = number;
        }

        static Kind of(int number) {
            for (Kind each : values()) if (each.number == number) return each;
            throw new MalformedDataException("unknown kind of change: " + number);
        }
    }

    Change {
        path = List.copyOf(path);
        if (path.size() > CrdtLimits.MAX_DEPTH)
            throw new IllegalArgumentException(
                    "a field is at most "
                            + CrdtLimits.MAX_DEPTH
                            + " maps deep, not "
                            + path.size());
        if (path.contains(CrdtJson.MIXED))
            throw new IllegalArgumentException("no field may be named " + CrdtJson.MIXED);
        path.forEach(Change::requirePrintable);
        requirePrintable(text);
    }

    /// JSON needs six bytes for such a character, and a page of rows must fit into a frame.
    private static void requirePrintable(String text) {
        if (text.chars().anyMatch(each -> each < ' ' && "\t\n\r".indexOf(each) < 0))
            throw new IllegalArgumentException(
                    "a text may contain no control characters but tabs and line breaks");
        if (text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE))
            throw new IllegalArgumentException("a text must be valid Unicode");
    }

    boolean removes() {
        return kind == Kind.REMOVE || kind == Kind.DELETE || kind == Kind.REPLACE;
    }

    /// What it changes. For a deletion that is the first possible place below its path.
    Place place() {
        return switch (kind) {
            case INCREMENT, DELETE, REPLACE -> new Place(path, CrdtType.COUNTER, "");
            case ASSIGN -> new Place(path, CrdtType.REGISTER, "");
            case ADD, REMOVE -> new Place(path, CrdtType.SET, text);
        };
    }

    Change in(List<String> fields) {
        List<String> longer = new ArrayList<>(fields);
        longer.addAll(path);
        return new Change(kind, longer, text, amount);
    }

    /// The steps that build this value from nothing.
    static List<Change> building(CrdtValue value) {
        return switch (value) {
            case CrdtValue.Counter counter ->
                    List.of(new Change(Kind.INCREMENT, List.of(), "", counter.value()));
            case CrdtValue.Register register ->
                    List.of(new Change(Kind.ASSIGN, List.of(), register.text(), 0));
            case CrdtValue.Set set ->
                    set.elements().stream()
                            .map(each -> new Change(Kind.ADD, List.of(), each, 0))
                            .toList();
            case CrdtValue.Map map ->
                    map.fields().entrySet().stream()
                            .flatMap(field ->
                                    building(field.getValue()).stream()
                                            .map(step -> step.in(List.of(field.getKey()))))
                            .toList();
            case CrdtValue.Mixed mixed ->
                    mixed.values().stream().flatMap(each -> building(each).stream()).toList();
        };
    }
}
