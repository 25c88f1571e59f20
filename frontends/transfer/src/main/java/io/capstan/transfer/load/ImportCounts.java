package io.capstan.transfer.load;

import io.capstan.client.RequestResult;
import io.capstan.core.request.Outcome;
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

    ImportCounts with(RequestResult finished) {
        ImportCounts then = finished.attempts() > 1 ? oneMoreRetried() : this;
        return switch (finished.outcome()) {
            case Outcome.Done _ -> then.oneMoreAcknowledged();
            case Outcome.Refused refused ->
                    then.oneMoreRefused(refused.code() + ": " + refused.message());
            case Outcome.Unknown unknown -> then.oneMoreUnknown(unknown.reason());
            case Outcome.Redirected redirected -> then.oneMoreUnknown(redirected.toString());
        };
    }

    private ImportCounts oneMoreAcknowledged() {
        return new ImportCounts(
                acknowledged + 1, retried, unknown, refused, firstRefusal, firstUnknown);
    }

    private ImportCounts oneMoreRetried() {
        return new ImportCounts(
                acknowledged, retried + 1, unknown, refused, firstRefusal, firstUnknown);
    }

    private ImportCounts oneMoreRefused(String why) {
        Optional<String> first = firstRefusal.or(() -> Optional.of(why));
        return new ImportCounts(acknowledged, retried, unknown, refused + 1, first, firstUnknown);
    }

    private ImportCounts oneMoreUnknown(String why) {
        Optional<String> first = firstUnknown.or(() -> Optional.of(why));
        return new ImportCounts(acknowledged, retried, unknown + 1, refused, firstRefusal, first);
    }
}
