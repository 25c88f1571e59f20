package io.capstan.server.port.network;

import static io.capstan.server.port.Races.THREADS;
import static io.capstan.server.port.Races.require;
import static io.capstan.server.port.Races.together;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.port.Loops;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// What the loops of a node share.
public final class LoopRaces {
    private LoopRaces() {}

    private record LargeTask(Runnable work) implements Loops.Task {
        @Override
        public int size() {
            return 100;
        }

        @Override
        public void run() {
            work.run();
        }
    }

    public static void eachTaskOfAPhaseRunsOnceBeforeTheNextPhase() {
        Loops loops = new SharedTurns(List.of(THREADS, THREADS));
        List<AtomicInteger> runs = Stream.generate(AtomicInteger::new).limit(3).toList();
        for (int phase = 1; phase <= 2; phase++) {
            loops.runAll(
                    runs.stream().map(count -> new LargeTask(count::incrementAndGet)).toList());
            for (AtomicInteger count : runs) require(count.get() == phase, "once in each phase");
        }
    }

    public static void aFailureReachesTheHostAfterTheOtherTasks() {
        AtomicInteger runs = new AtomicInteger();
        Runnable failing =
                () -> {
                    throw new IllegalStateException();
                };
        try {
            new SharedTurns(List.of(THREADS))
                    .runAll(List.of(new LargeTask(failing), new LargeTask(runs::incrementAndGet)));
            throw new AssertionError("the failure was lost");
        } catch (IllegalStateException _) {
            require(runs.get() == 1, "the other task has ended");
        }
    }

    public static void memoryIsNeitherGrantedTwiceNorLost() throws InterruptedException {
        NodeMemory whole = new NodeMemory(800, new AtomicLong()::addAndGet);
        NodeMemory part = whole.part(1_600, new AtomicLong()::addAndGet);
        AtomicLong granted = new AtomicLong();
        Runnable take = () -> granted.addAndGet(part.tryTake(300) ? 300 : 0);
        together(take, take, take);
        require(granted.get() <= whole.limitBytes(), "the limit holds");
        require(
                whole.usedBytes() == granted.get() && part.usedBytes() == granted.get(),
                "a refusal keeps nothing");
    }
}
