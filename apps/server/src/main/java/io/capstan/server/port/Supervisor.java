package io.capstan.server.port;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Keeps a service that has a thread of its own running. If a defect ended the thread, the node
/// would go on without that service, and look healthy.
public final class Supervisor {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// Of the failures of one service, the log gets the first and then one in so many.
    private static final int FAILURES_PER_LINE = 60;

    private Supervisor() {}

    /// Runs the service until it returns. After a defect it starts it again, unless it `isStopped`
    /// or the thread is interrupted.
    public static void run(Runnable service, BooleanSupplier isStopped) {
        run(service, isStopped, PAUSE);
    }

    static void run(Runnable service, BooleanSupplier isStopped, Duration pause) {
        for (long failures = 0; ; failures++) {
            try {
                service.run();
                return;
            } catch (RuntimeException | AssertionError | StackOverflowError defect) {
                if (failures % FAILURES_PER_LINE == 0) report(defect);
            }
            if (isStopped.getAsBoolean() || !sleeps(pause) || isStopped.getAsBoolean()) return;
        }
    }

    /// For a defect that the service of this thread outlasts.
    public static void report(Throwable defect) {
        String thread = Thread.currentThread().getName();
        System.getLogger("capstan.server")
                .log(
                        System.Logger.Level.ERROR,
                        "internal error in " + thread + ", which goes on",
                        defect);
    }

    private static boolean sleeps(Duration pause) {
        try {
            Thread.sleep(pause);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
