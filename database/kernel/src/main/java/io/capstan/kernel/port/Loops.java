package io.capstan.kernel.port;

import java.util.List;
import java.util.function.LongUnaryOperator;

/// The node's event loops, as threads that can share the work of a turn.
public interface Loops {
    /// Only the host's own loop.
    Loops ONE =
            new Loops() {
                @Override
                public int count() {
                    return 1;
                }

                @Override
                public void runAll(List<? extends Task> tasks) {
                    tasks.forEach(Task::run);
                }
            };

    /// Work that changes nothing which the other tasks use.
    interface Task {
        /// About how many requests, messages or entries it has. A few are not worth waking a
        /// thread.
        int size();

        void run();
    }

    int count();

    /// Runs each task once, on any loop, and returns when all have ended. They see what the caller
    /// has written before, and the caller then sees what they have written. Throws what a task has
    /// thrown.
    void runAll(List<? extends Task> tasks);

    /// A counter that tasks may share: it adds a number, and returns the sum so far.
    default LongUnaryOperator newCounter() {
        long[] sum = {0};
        return number -> sum[0] += number;
    }
}
