package io.capstan.sqlsim.sink;

import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.sqlstore.sink.SinkMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// What a sink has delivered of one table, and the rows that a consumer makes of it.
///
/// Laws
/// 1. No message of a run follows one of a later run.
/// 2. A change is later than all earlier ones of its key, unless it repeats one.
/// 3. An update's `before` is the `after` of the change before it, so none is left out. Merged rows
///    may skip states.
/// 4. No change follows a resolved time that covers it.
public final class Topic {
    private final Consumer<String> onViolation;
    private final SortedMap<String, Json.Obj> rows = new TreeMap<>();
    private final Map<String, NavigableMap<Long, Json>> versions = new TreeMap<>();
    private final List<String> log = new ArrayList<>();
    private long lastRun;
    private long resolved;

    public Topic(Consumer<String> onViolation) {
        this.onViolation = onViolation;
    }

    SinkMark append(long run, SinkMessage message) {
        require(run >= lastRun, "a former runner has sent", message);
        lastRun = run;
        var value = (Json.Obj) JsonText.parse(message.value());
        if (value.get("resolved") != null) {
            resolved = Math.max(resolved, number(value, "resolved"));
            return SinkMark.SINK_RESOLVED;
        }
        long time = number((Json.Obj) member(value, "source"), "time");
        require(time > resolved, "the resolved time " + resolved + " has come before", message);
        if (message.kind() != SinkMessage.Kind.MARK) return change(message, value, time);
        rows.clear();
        versions.clear();
        log.add("t");
        return SinkMark.SINK_TRUNCATED;
    }

    private SinkMark change(SinkMessage message, Json.Obj value, long time) {
        Json after = member(value, "after");
        rows.compute(message.key(), (_, _) -> after instanceof Json.Obj row ? row : null);
        NavigableMap<Long, Json> known =
                versions.computeIfAbsent(message.key(), _ -> new TreeMap<>());
        if (known.containsKey(time)) return SinkMark.SINK_REPEATED;
        require(known.higherKey(time) == null, "a later change has come before", message);
        if (member(value, "before") instanceof Json.Obj before
                && ((Json.Obj) member(value, "source")).get("merged") == null)
            require(
                    !known.isEmpty()
                            && known.lastEntry().getValue() instanceof Json.Obj last
                            && before.members().entrySet().containsAll(last.members().entrySet()),
                    "a change is missing before",
                    message);
        known.put(time, after);
        log.add((text(value, "op") + message.key() + text(value, "after")).replace("\"", ""));
        return SinkMark.SINK_DELIVERED;
    }

    /// The operation, key and row of each change, without repetitions.
    public List<String> log() {
        return List.copyOf(log);
    }

    public SortedMap<Integer, Long> numbers(String keyColumn, String valueColumn) {
        SortedMap<Integer, Long> numbers = new TreeMap<>();
        rows.values()
                .forEach(
                        row -> numbers.put((int) number(row, keyColumn), number(row, valueColumn)));
        return numbers;
    }

    private void require(boolean holds, String otherwise, SinkMessage message) {
        if (!holds) onViolation.accept(otherwise + " " + message);
    }

    private static long number(Json.Obj object, String name) {
        return Long.parseLong(text(object, name));
    }

    private static String text(Json.Obj object, String name) {
        return JsonText.print(member(object, name)).utf8().replace("\"", "");
    }

    private static Json member(Json.Obj object, String name) {
        return Objects.requireNonNull(object.get(name));
    }
}
