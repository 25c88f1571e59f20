package io.capstan.checker.causal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/// The writes of each key by lane, so that binary search finds the latest one before a read.
/// Earlier writes of the same lane add nothing.
final class WritesByKey {
    private final CausalOrder order;

    /// For each key: for each lane that writes it, its writes in order.
    private final List<int[][]> byKey = new ArrayList<>();

    WritesByKey(CausalOrder order, int keys) {
        this.order = order;
        List<Map<Integer, List<Integer>>> gathered = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            gathered.add(new TreeMap<>());
        }
        for (int node = 0; node < order.size(); node++) {
            if (!order.isRead(node)) {
                gathered.get(order.key(node))
                        .computeIfAbsent(order.lane(node), lane -> new ArrayList<>())
                        .add(node);
            }
        }
        gathered.forEach(lanes ->
                byKey.add(lanes.values().stream().map(WritesByKey::array).toArray(int[][]::new)));
    }

    private static int[] array(List<Integer> nodes) {
        return nodes.stream().mapToInt(node -> node).toArray();
    }

    /// For each lane: the latest write to the read's key that is causally before the read, other
    /// than `except`.
    void latestBefore(int read, int except, IntConsumer sink) {
        latestWhere(
                read,
                except,
                write -> order.place(write) <= order.ancestorsInLane(read, order.lane(write)),
                sink);
    }

    /// For each lane: the latest write to the read's key that meets the condition, other than
    /// `except`. If the condition holds for a write, it must hold for all earlier ones of the lane.
    void latestWhere(int read, int except, IntPredicate condition, IntConsumer sink) {
        for (int[] writes : byKey.get(order.key(read))) {
            int latest = lastWhere(writes, condition);
            if (latest >= 0 && writes[latest] == except) latest--;
            if (latest >= 0) sink.accept(writes[latest]);
        }
    }

    /// The index of the last write for which the condition holds; -1 for none.
    private static int lastWhere(int[] writes, IntPredicate condition) {
        int low = 0;
        int high = writes.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (condition.test(writes[middle])) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }
}
