package io.capstan.client.transaction;

import io.capstan.core.consistency.Durations;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.Optional;

/// The options of a transaction.
///
/// - `deadline`: for the whole transaction with all its retries; at most an hour.
/// - `readOnly`: writes and locks are refused.
/// - `staleness`: it reads as of this long ago, from any replica that has that time.
/// - `linearizable`: the commit checks the reads even if nothing was written.
/// - `commitWait`: the commit waits out the clocks' error, for external consistency.
public record TransactionOptions(
        Isolation isolation,
        Duration deadline,
        boolean readOnly,
        Duration staleness,
        boolean linearizable,
        boolean commitWait) {
    /// Serializable, with a deadline of one minute.
    public static final TransactionOptions DEFAULT =
            new TransactionOptions(
                    Isolation.SERIALIZABLE,
                    Duration.ofMinutes(1),
                    false,
                    Duration.ZERO,
                    false,
                    false);

    public static final TransactionOptions READ_ONLY = DEFAULT.asReadOnly();

    public TransactionOptions withIsolation(Isolation level) {
        return new TransactionOptions(
                level, deadline, readOnly, staleness, linearizable, commitWait);
    }

    public TransactionOptions withDeadline(Duration time) {
        return new TransactionOptions(
                isolation, time, readOnly, staleness, linearizable, commitWait);
    }

    public TransactionOptions asReadOnly() {
        return new TransactionOptions(
                isolation, deadline, true, staleness, linearizable, commitWait);
    }

    /// Also makes the transaction read-only.
    public TransactionOptions withStaleness(Duration age) {
        return new TransactionOptions(isolation, deadline, true, age, linearizable, commitWait);
    }

    public TransactionOptions asLinearizable() {
        return new TransactionOptions(isolation, deadline, readOnly, staleness, true, commitWait);
    }

    public TransactionOptions withCommitWait() {
        return new TransactionOptions(isolation, deadline, readOnly, staleness, linearizable, true);
    }

    /// Why the options are invalid; empty if they are valid.
    Optional<String> problem() {
        if (!deadline.isPositive() || deadline.compareTo(TransactionLimits.MAX_DURATION) > 0)
            return Optional.of(
                    "invalid deadline of a transaction; use 1ms to "
                            + Durations.format(TransactionLimits.MAX_DURATION));
        if (staleness.isNegative())
            return Optional.of("the staleness is negative; a transaction cannot read the future");
        if (staleness.isPositive() && (!readOnly || linearizable || commitWait))
            return Optional.of(
                    "a transaction with a staleness reads the past; it cannot write, be linearizable or use commit wait");
        return Optional.empty();
    }
}
