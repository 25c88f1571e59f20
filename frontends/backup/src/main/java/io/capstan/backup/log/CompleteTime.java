package io.capstan.backup.log;

import io.capstan.core.time.HybridTime;
import java.util.ArrayDeque;
import java.util.Deque;

/// The last moment at which the log has every table. It never lies in a hole: a period in which
/// some table may have had changes that the log will never get.
final class CompleteTime {
    /// Beyond it the two oldest holes become one.
    private static final int MAX_HOLES = 1_000;

    /// Both bounds are outside it.
    private record Hole(HybridTime after, HybridTime before) {}

    /// Ascending by their ends.
    private final Deque<Hole> holes = new ArrayDeque<>();

    private HybridTime complete;

    CompleteTime(HybridTime complete) {
        this.complete = complete;
    }

    void addHole(HybridTime after, HybridTime before) {
        holes.add(new Hole(after, before));
        if (holes.size() <= MAX_HOLES) return;
        Hole first = holes.remove();
        Hole second = holes.remove();
        holes.addFirst(new Hole(HybridTime.min(first.after, second.after), second.before));
    }

    HybridTime time() {
        return complete;
    }

    /// The last moment outside the holes, if every table has `reached` this time.
    HybridTime lastUpTo(HybridTime reached) {
        HybridTime time = Moment.lastUpTo(reached);
        for (Hole hole : holes.reversed())
            if (time.isAfter(hole.after) && hole.before.isAfter(time))
                time = Moment.lastUpTo(hole.after);
        return time;
    }

    void advanceTo(HybridTime time) {
        complete = HybridTime.max(complete, time);
        holes.removeIf(hole -> !hole.before.isAfter(complete));
    }
}
