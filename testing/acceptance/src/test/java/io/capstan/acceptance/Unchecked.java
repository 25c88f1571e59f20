package io.capstan.acceptance;

import java.util.concurrent.Callable;

/// Turns checked exceptions into failures of the test, which [Retries] repeats.
public final class Unchecked {
    /// Code without a result.
    public interface Action {
        void run() throws Exception;
    }

    private Unchecked() {}

    public static <T> T get(Callable<T> code) {
        try {
            return code.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    public static void run(Action code) {
        get(() -> {
            code.run();
            return true;
        });
    }
}
