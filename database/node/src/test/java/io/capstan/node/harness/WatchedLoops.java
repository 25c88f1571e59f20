package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.Loops;
import io.capstan.node.actor.HostObserver;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds data races without threads. It compares all objects of the node before and after each
/// task, and notes those that the tasks of two stripes have changed.
public final class WatchedLoops implements Loops {
    /// The places of such objects, as `Class.field`.
    public final Set<String> shared = new TreeSet<>();

    public boolean isWatching;

    private record State(String place, int hash) {}

    private record Found(String place, Object object) {}

    private record Member(String place, Field field) {}

    private final Map<Class<?>, List<Member>> members = new HashMap<>();
    private final IdentityHashMap<Object, Task> writers = new IdentityHashMap<>();

    @Override
    public int count() {
        return 4;
    }

    @Override
    public void runAll(List<? extends Task> tasks) {
        if (!isWatching) {
            tasks.reversed().forEach(Task::run);
            return;
        }
        var before = statesFrom(tasks);
        for (Task task : tasks) {
            task.run();
            var after = statesFrom(List.copyOf(before.keySet()));
            before.forEach((object, state) -> {
                if (Objects.requireNonNull(after.get(object)).hash != state.hash
                        && !writers.computeIfAbsent(object, _ -> task).equals(task))
                    shared.add(state.place);
            });
            before.forEach((object, state) ->
                    after.merge(object, state, (now, then) -> new State(then.place, now.hash)));
            before = after;
        }
    }

    private IdentityHashMap<Object, State> statesFrom(List<?> roots) {
        var states = new IdentityHashMap<Object, State>(8_192);
        var open = new ArrayDeque<Found>();
        for (Object root : roots) open.add(new Found("task", root));
        for (Found next = open.poll(); next != null; next = open.poll())
            if (!states.containsKey(next.object) && !isPort(next.object))
                states.put(next.object, new State(next.place, hash(next, open)));
        return states;
    }

    /// The real ones are made for several threads.
    private static boolean isPort(Object object) {
        return object instanceof Loops
                || object instanceof LongUnaryOperator
                || object instanceof HostObserver
                || object instanceof TestNode
                || object instanceof TestCluster
                || object instanceof MemoryDisk
                || object instanceof MemoryStore;
    }

    /// Of the object's own fields or elements; adds what they refer to.
    private int hash(Found found, ArrayDeque<Found> open) {
        int hash = 1;
        switch (found.object) {
            case Map<?, ?> map -> {
                for (var each : map.entrySet())
                    hash =
                            31 * (31 * hash + refer(found.place, each.getKey(), open))
                                    + refer(found.place, each.getValue(), open);
            }
            case Collection<?> all -> {
                for (Object each : all) hash = 31 * hash + refer(found.place, each, open);
            }
            case Object[] all -> {
                for (Object each : all) hash = 31 * hash + refer(found.place, each, open);
            }
            case Optional<?> maybe -> hash = refer(found.place, maybe.orElse(null), open);
            case Object array when array.getClass().isArray() ->
                    hash = Arrays.deepHashCode(new Object[] {array});
            default -> {
                for (Member each :
                        members.computeIfAbsent(found.object.getClass(), WatchedLoops::membersOf))
                    hash = 31 * hash + refer(each.place, read(each.field, found.object), open);
            }
        }
        return hash;
    }

    private static int refer(String place, @Nullable Object value, ArrayDeque<Found> open) {
        if (value == null
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character) return Objects.hashCode(value);
        if (!(value instanceof Bytes || value instanceof String)) open.add(new Found(place, value));
        return System.identityHashCode(value);
    }

    private static List<Member> membersOf(Class<?> type) {
        List<Member> all = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass())
            for (Field field : each.getDeclaredFields())
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    all.add(new Member(each.getSimpleName() + "." + field.getName(), field));
        return all;
    }

    private static @Nullable Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }
}
