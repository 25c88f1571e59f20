package io.capstan.server.port.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.kernel.port.Loops;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedTurnsTest {
    private record Work(int size, Runnable action) implements Loops.Task {
        @Override
        public void run() {
            action.run();
        }
    }

    private final List<Runnable> ofBusyLoop = new ArrayList<>();
    private final Loops withBusyLoop = new SharedTurns(List.<Executor>of(ofBusyLoop::add));
    private final Loops withFreeLoop =
            new SharedTurns(List.<Executor>of(task -> new Thread(task).start()));
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void aBusyLoopDelaysNothingAndIsAskedOnce() {
        withBusyLoop.runAll(twice(100, runs::incrementAndGet));
        withBusyLoop.runAll(twice(100, runs::incrementAndGet));
        ofBusyLoop.forEach(Runnable::run);

        assertThat(runs).hasValue(4);
        assertThat(ofBusyLoop).hasSize(1);
    }

    @Test
    void smallTasksWakeNoLoop() {
        withBusyLoop.runAll(twice(1, runs::incrementAndGet));

        assertThat(runs).hasValue(2);
        assertThat(ofBusyLoop).isEmpty();
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void tasksRunAtOnceAndTheHostLearnsOfAFailureOnAnotherLoop() {
        Thread host = Thread.currentThread();
        Phaser both = new Phaser(2);
        List<Work> tasks =
                twice(
                        100,
                        () -> {
                            both.arriveAndAwaitAdvance();
                            if (!Thread.currentThread().equals(host))
                                throw new IllegalStateException("broken");
                        });

        assertThatThrownBy(() -> withFreeLoop.runAll(tasks)).hasMessage("broken");
    }

    private static List<Work> twice(int size, Runnable action) {
        return List.of(new Work(size, action), new Work(size, action));
    }
}
