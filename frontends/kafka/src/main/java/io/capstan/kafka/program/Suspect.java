package io.capstan.kafka.program;

import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.Optional;

/// A transaction that has been open in a slot for long. A recovery may have lost its marker, which
/// its coordinator then takes for written.
///
/// @param epoch the slot's
/// @param abort the marker that would end it
public record Suspect(long epoch, Marker abort) {
    /// Younger transactions are not worth a question to the coordinators.
    public static final Duration MIN_AGE = Duration.ofSeconds(10);

    public static Optional<Suspect> of(Slot slot, Producer producer, long transaction) {
        return slot.nowMillis() - new HybridTime(transaction).millis() < MIN_AGE.toMillis()
                ? Optional.empty()
                : Optional.of(
                        new Suspect(
                                slot.epoch().value(), new Marker(producer, transaction, false)));
    }

    /// Rejects the step after a further restore, since the coordinator may know the transaction
    /// again.
    public Marker abortIn(Slot slot) {
        Code.OPERATION_NOT_ATTEMPTED.unless(slot.epoch().value() == epoch);
        return abort;
    }
}
