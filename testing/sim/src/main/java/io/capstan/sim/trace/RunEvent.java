package io.capstan.sim.trace;

import java.util.Locale;

/// One event of a run as numbers, so that two runs can be compared event by event.
///
/// `kind` is 1 to 10 for an actor's input (see [TraceDigest#kind]); the constants below are the
/// other kinds.
public record RunEvent(long nanos, int place, int kind, long actor, long content) {
    /// A frame arrived.
    public static final int FRAME = 20;

    /// A node started or crashed, or a fault began or ended.
    public static final int WORLD = 21;

    /// A client sent an operation or received its outcome.
    public static final int CLIENT = 22;

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.6fs place %d %s actor s%d content %016x",
                nanos / 1e9,
                place,
                kindName(),
                actor,
                content);
    }

    private String kindName() {
        return switch (kind) {
            case 1 -> "received";
            case 2 -> "requested";
            case 3 -> "answered";
            case 4 -> "timer";
            case 5 -> "persisted";
            case 6 -> "applied";
            case 7 -> "fetched";
            case 8 -> "peer";
            case 9 -> "descriptor";
            case 10 -> "pressure";
            case FRAME -> "frame";
            case WORLD -> "world";
            case CLIENT -> "client";
            default -> "kind " + kind;
        };
    }
}
