package io.capstan.verify.plan;

import java.util.Locale;

/// A fault with its time: it begins `startMillis` after the start of the run and lasts
/// `durationMillis`.
public record PlannedFault(long startMillis, long durationMillis, Fault fault) {
    public long endMillis() {
        return startMillis + durationMillis;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%6.2f s  for %5.2f s  %s",
                startMillis / 1e3,
                durationMillis / 1e3,
                fault.description());
    }
}
