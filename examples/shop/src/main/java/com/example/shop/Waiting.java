package com.example.shop;

import jakarta.persistence.PersistenceException;
import java.time.Duration;
import java.util.function.Supplier;

/// Waits for elections, sagas and converging replicas.
final class Waiting {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Waiting() {}

    /// Asks until it gets this answer, and returns it.
    static <T> T until(T wanted, Supplier<T> question) throws InterruptedException {
        Object answer = "nothing";
        for (long start = System.nanoTime();
                System.nanoTime() - start < PATIENCE.toNanos();
                Thread.sleep(200)) {
            try {
                answer = question.get();
                if (wanted.equals(answer)) return wanted;
            } catch (PersistenceException failure) {
                answer = failure;
            }
        }
        throw new AssertionError("expected " + wanted + ", but still got " + answer);
    }
}
