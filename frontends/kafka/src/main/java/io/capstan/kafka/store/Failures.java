package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.Refusal;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.serving.cluster.JobLoop;
import io.capstan.serving.cluster.NodeBusy;
import java.util.function.Function;
import java.util.function.Supplier;

/// Turns what the cluster could not do into Kafka's errors.
public final class Failures {
    private Failures() {}

    static boolean is(RuntimeException why, ErrorCategory category) {
        return why instanceof RequestFailure failure
                && failure.outcome() instanceof Refusal refusal
                && refusal.code().category() == category;
    }

    /// Whether it is no defect.
    public static boolean isExpected(RuntimeException why) {
        return why instanceof Rejection || why instanceof RequestFailure || why instanceof NodeBusy;
    }

    /// `retry` is the error after which the client of this call tries again. A defect is thrown.
    public static Rejection rejection(RuntimeException why, Code retry) {
        if (why instanceof Rejection known) return known;
        if (!isExpected(why)) throw why;
        if (!(why instanceof RequestFailure failure
                && failure.outcome() instanceof Refusal refusal))
            return retry.because(String.valueOf(why.getMessage()));
        Code code =
                switch (refusal.code().category()) {
                    case NO_MAJORITY,
                            REPLICA_UNAVAILABLE,
                            UNAVAILABLE,
                            TIMED_OUT,
                            OVERLOADED,
                            CONFLICT,
                            INTERRUPTED,
                            MISSING_TABLE ->
                            retry;
                    case NO_SPACE -> Code.KAFKA_STORAGE_ERROR;
                    case TOO_LARGE, DENIED, INVALID -> Code.UNKNOWN_SERVER_ERROR;
                };
        return code.because(refusal.code() + ": " + refusal.message());
    }

    /// Ends work that nobody waits for, and that is tried again if it fails.
    public static void detach(Promise<?> work, JobLoop loop) {
        work.whenDone(
                _ -> {},
                why -> {
                    if (!isExpected(why)) loop.reportDefect(why);
                });
    }

    /// Gives the result, or what `otherwise` makes of the error.
    public static <T> Promise<T> orElse(
            Supplier<Promise<T>> work, Code retry, Function<Rejection, T> otherwise) {
        return Promise.from(work)
                .recover(
                        RuntimeException.class,
                        why -> Promise.of(otherwise.apply(rejection(why, retry))));
    }
}
