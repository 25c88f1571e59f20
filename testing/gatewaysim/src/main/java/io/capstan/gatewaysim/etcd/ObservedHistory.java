package io.capstan.gatewaysim.etcd;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The revisions that one watch on all keys has delivered. Every other answer and event is compared
/// with them, as soon as they reach its revision.
///
/// They have no gap, each change follows from the key's previous one, and no value is written
/// twice.
final class ObservedHistory {
    /// `keys` are those that exist after the changes.
    private record Revision(List<KeyValue> changes, TreeMap<Bytes, KeyValue> keys) {}

    private final EtcdClients clients;
    private final TreeMap<Long, Revision> revisions = new TreeMap<>();
    private final TreeMap<Long, List<Runnable>> waiting = new TreeMap<>();
    private final Set<Bytes> impossibleValues = new TreeSet<>();
    private Consumer<KeyValue> onDeletion = _ -> {};

    ObservedHistory(EtcdClients clients) {
        this.clients = clients;
        revisions.put(1L, new Revision(List.of(), new TreeMap<>()));
    }

    long last() {
        return revisions.lastKey();
    }

    void add(List<KeyValue> changes) {
        long number = changes.getFirst().modRevision();
        clients.check(
                number == last() + 1,
                ViolationCollector.FEED,
                "a watch on all keys got revision %s after %s",
                number,
                last());
        TreeMap<Bytes, KeyValue> keys = new TreeMap<>(at(last()).keys);
        for (KeyValue change : changes)
            check(
                    change,
                    change.exists() ? keys.put(change.key(), change) : keys.remove(change.key()));
        revisions.put(number, new Revision(changes, keys));
        for (KeyValue change : changes) if (!change.exists()) onDeletion.accept(change);
        while (!waiting.isEmpty() && waiting.firstKey() <= number)
            Objects.requireNonNull(waiting.pollFirstEntry()).getValue().forEach(Runnable::run);
    }

    private void check(KeyValue change, @Nullable KeyValue old) {
        boolean follows =
                old == null
                        ? change.version() == 1 && change.createRevision() == change.modRevision()
                        : !change.exists()
                                || (change.version() == old.version() + 1
                                        && change.createRevision() == old.createRevision());
        clients.check(follows, ViolationCollector.FEED, "%s does not follow %s", change, old);
        if (!change.value().isEmpty()) forbid(change.value());
    }

    /// The value has been written, or its write was refused.
    void forbid(Bytes value) {
        clients.check(
                impossibleValues.add(value),
                ViolationCollector.LINEARIZABILITY,
                "%s was written twice, or although it was refused",
                value);
    }

    void onDeletion(Consumer<KeyValue> listener) {
        onDeletion = listener;
    }

    void whenReached(long revision, Runnable check) {
        if (revision <= last()) check.run();
        else waiting.computeIfAbsent(revision, _ -> new ArrayList<>()).add(check);
    }

    List<KeyValue> keys(Keys keys, long revision) {
        return at(revision).keys.values().stream().filter(kv -> keys.contains(kv.key())).toList();
    }

    List<KeyValue> changes(Keys keys, long first, long last) {
        if (first > last) return List.of();
        return revisions.subMap(first, true, last, true).values().stream()
                .flatMap(each -> each.changes.stream())
                .filter(kv -> keys.contains(kv.key()))
                .toList();
    }

    private Revision at(long revision) {
        return Objects.requireNonNull(revisions.floorEntry(Math.max(1, revision))).getValue();
    }
}
