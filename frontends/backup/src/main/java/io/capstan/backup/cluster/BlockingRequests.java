package io.capstan.backup.cluster;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.CapstanException;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Waits for the client's requests.
final class BlockingRequests {
    /// A read may run into its deadline so often before it ends a long job.
    private static final int MAX_READ_ATTEMPTS = 3;

    private BlockingRequests() {}

    static <T> T read(Supplier<T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (CapstanException e) {
                if (!isTemporary(e) || attempt == MAX_READ_ATTEMPTS) throw e;
            }
        }
    }

    /// An expired request cannot be repeated as it is, but a new read has a new deadline.
    static boolean isTemporary(CapstanException failure) {
        return failure.code()
                .map(code -> code.retry() == ErrorCode.Retry.SAFE || code == ErrorCode.EXPIRED)
                .orElse(true);
    }

    static Outcome.Done awaitDone(CompletionStage<FinishedRequest> read) {
        return switch (await(read).outcome()) {
            case Outcome.Done done -> done;
            case Refusal refused -> throw CapstanException.refused(refused);
            case Outcome.Unknown _, Outcome.Redirected _ ->
                    throw CapstanException.refused(
                            ErrorCode.NO_ANSWER, "a read got no answer; check `capstan status`");
        };
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
