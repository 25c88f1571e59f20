package io.capstan.server.port;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/// For the classes named `*Races`. `scripts/check-races.sh` runs each of their public methods under
/// Fray, which chooses another order of the threads' steps each time. An exception on any thread
/// fails the method, and so does a deadlock.
public final class Races {
    /// Runs each task on a new thread.
    public static final Executor THREADS = task -> new Thread(task).start();

    private Races() {}

    /// Returns when all have ended.
    public static void together(Runnable... tasks) throws InterruptedException {
        List<Thread> threads = Stream.of(tasks).map(Thread::new).toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
    }

    /// Fray would also interleave the many steps of a library of assertions.
    public static void require(boolean holds, String rule) {
        if (!holds) throw new AssertionError(rule);
    }
}
