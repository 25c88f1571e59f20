package io.capstan.etcd.watch;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Keys;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds the watchers of a key. Each is filed under the longest prefix that all its keys share, so
/// a search takes one look-up for each length of such a prefix, however many watchers there are.
final class WatcherIndex {
    private final Map<Bytes, Set<Watcher>> byKey = new LinkedHashMap<>();
    private final Map<Bytes, Set<Watcher>> byPrefix = new LinkedHashMap<>();
    private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();

    boolean isEmpty() {
        return byKey.isEmpty() && byPrefix.isEmpty();
    }

    List<Watcher> all() {
        return Stream.concat(byKey.values().stream(), byPrefix.values().stream())
                .flatMap(Set::stream)
                .toList();
    }

    void add(Watcher watcher) {
        Bytes prefix = sharedPrefix(watcher.keys);
        (watcher.keys.isSingle() ? byKey : byPrefix)
                .computeIfAbsent(prefix, _ -> new LinkedHashSet<>(2))
                .add(watcher);
        if (!watcher.keys.isSingle()) prefixLengths.merge(prefix.length(), 1, Integer::sum);
    }

    void remove(Watcher watcher) {
        Bytes prefix = sharedPrefix(watcher.keys);
        (watcher.keys.isSingle() ? byKey : byPrefix)
                .computeIfPresent(
                        prefix,
                        (_, filed) -> filed.remove(watcher) && filed.isEmpty() ? null : filed);
        if (!watcher.keys.isSingle())
            prefixLengths.computeIfPresent(
                    prefix.length(), (_, count) -> count == 1 ? null : count - 1);
    }

    /// The visitor must not change the index.
    void forEach(Bytes key, Consumer<Watcher> visitor) {
        Set<Watcher> exact = byKey.get(key);
        if (exact != null) exact.forEach(visitor);
        for (int length : prefixLengths.keySet()) {
            if (length > key.length()) return;
            Set<Watcher> filed = byPrefix.get(key.slice(0, length));
            if (filed != null)
                for (Watcher each : filed) if (each.keys.contains(key)) visitor.accept(each);
        }
    }

    private static Bytes sharedPrefix(Keys keys) {
        Bytes key = keys.key();
        if (keys.isSingle() || keys.end().equals(key.prefixEnd())) return key;
        if (keys.isUnbounded()) return Bytes.EMPTY;
        int length = 0;
        while (length < Math.min(key.length(), keys.end().length())
                && key.at(length) == keys.end().at(length)) length++;
        return key.slice(0, length);
    }
}
