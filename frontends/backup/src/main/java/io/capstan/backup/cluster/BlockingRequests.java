package io.capstan.backup.cluster;

import io.capstan.client.net.CapstanException;
import io.capstan.core.request.ErrorCode;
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

    static boolean isTemporary(CapstanException failure) { return failure.code().map(code -> code.retry() == ErrorCode.Retry.SAFE).orElse(true); }

static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
