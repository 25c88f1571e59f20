package io.capstan.sim.world;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.trace.CoverageMark;
import java.util.ArrayList;
import java.util.List;

/// The port [Loops] on the simulator's one thread: the seed orders the tasks of each phase.
public record SimLoops(int count, Randomness random, WorldObserver observer) implements Loops {
    static final int MAX = 4;

    public enum Mark implements CoverageMark {
        STRIPES_SIDE_BY_SIDE
    }

    @Override
    public void runAll(List<? extends Task> tasks) {
        if (tasks.size() > 1) observer.markReached(Mark.STRIPES_SIDE_BY_SIDE);
        List<Task> left = new ArrayList<>(tasks);
        while (!left.isEmpty()) left.remove(random.below(left.size())).run();
    }
}
