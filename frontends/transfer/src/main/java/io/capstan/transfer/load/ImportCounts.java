package io.capstan.transfer.load;

import io.capstan.client.FinishedRequest;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.util.Optional;

/// What became of the rows of an import, so far or in all.
///
/// - `retried`: rows that were sent more than once, whatever became of them.
/// - `firstRefusal`: why the first refused row was refused.
/// - `firstUnknown`: why the outcome of the first unknown row is unknown.
public record ImportCounts(
        long acknowledged,
        long retried,
        long unknown,
        long refused,
        Optional<String> firstRefusal,
        Optional<String> firstUnknown) {
    public static final ImportCounts NOTHING =
            new ImportCounts(0, 0, 0, 0, Optional.empty(), Optional.empty());

    ImportCounts with(FinishedRequest finished, int rows) {
        ImportCounts then = finished.attempts() > 1 ? moreRetried(rows) : this;
        return switch (finished.outcome()) {
            case Outcome.Done _ -> then.moreAcknowledged(rows);
            case Refusal refused ->
                    then.moreRefused(rows, refused.code() + ": " + refused.message());
            case Outcome.Unknown unknown -> then.moreUnknown(rows, unknown.reason());
            case Outcome.Redirected redirected -> then.moreUnknown(rows, redirected.toString());
        };
    }

    private ImportCounts moreAcknowledged(int rows) {
        return new ImportCounts(
                acknowledged + rows, retried, unknown, refused, firstRefusal, firstUnknown);
    }

    private ImportCounts moreRetried(int rows) {
        return new ImportCounts(
                acknowledged, retried + rows, unknown, refused, firstRefusal, firstUnknown);
    }

    private ImportCounts moreRefused(int rows, String why) {
        Optional<String> first = firstRefusal.or(() -> Optional.of(why));
        return new ImportCounts(
                acknowledged, retried, unknown, refused + rows, first, firstUnknown);
    }

    private ImportCounts moreUnknown(int rows, String why) {
        Optional<String> first = firstUnknown.or(() -> Optional.of(why));
        return new ImportCounts(
                acknowledged, retried, unknown + rows, refused, firstRefusal, first);
    }
}
