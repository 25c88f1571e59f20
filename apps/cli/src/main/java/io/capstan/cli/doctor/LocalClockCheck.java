package io.capstan.cli.doctor;

import io.capstan.server.config.MachineRequirements;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/// Compares this machine's wall clock, which can be set, with its monotonic clock, which cannot.
/// Between creation and the check both should advance equally.
final class LocalClockCheck {
    /// How much a gradual clock adjustment can add up to while the checks run.
    private static final Duration MIN_TOLERANCE = Duration.ofMillis(10);

    private final Instant wall = Instant.now();
    private final long monotonicNanos = System.nanoTime();

    CheckResult check(MachineRequirements requirements) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - monotonicNanos);
        return judge(requirements, elapsed, Duration.between(wall, Instant.now()).minus(elapsed));
    }

    /// `ahead`: how far the wall clock advanced beyond the monotonic one.
    static CheckResult judge(MachineRequirements requirements, Duration elapsed, Duration ahead) {
        String what =
                String.format(
                        Locale.ROOT,
                        "the wall clock drifted from the monotonic clock by %.1f ms in %.1f s",
                        ahead.toNanos() / 1e6,
                        elapsed.toNanos() / 1e9);
        String advice =
                "something steps this machine's clock; let chrony or ntpd adjust it gradually";
        if (ahead.abs().compareTo(requirements.clockError()) > 0)
            return CheckResult.fail("clock", what, advice);
        Duration drift = Duration.ofNanos((long) (elapsed.toNanos() * requirements.clockDrift()));
        Duration allowed = drift.compareTo(MIN_TOLERANCE) > 0 ? drift : MIN_TOLERANCE;
        return ahead.abs().compareTo(allowed) > 0
                ? CheckResult.warn("clock", what, advice)
                : CheckResult.pass("clock", what);
    }
}
