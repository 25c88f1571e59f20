package io.capstan.verify.plan;

/// A fault in the cluster, which ends after a while.
public sealed interface Fault {
    FaultTargets targets();

    /// The kind of fault, as requested on the command line.
    FaultKind kind();

    /// SIGKILL; restart at the end.
    record Kill(FaultTargets targets) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.KILL;
        }
    }

    /// SIGSTOP; SIGCONT at the end.
    record Pause(FaultTargets targets) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.PAUSE;
        }
    }

    /// SIGTERM; restart at the end.
    record Restart(FaultTargets targets) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.RESTART;
        }
    }

    /// A link fault in this shape; ends with the restoration of the links.
    record Partition(FaultTargets targets, PartitionShape shape, LinkFault linkFault)
            implements Fault {
        @Override
        public FaultKind kind() {
            return linkFault instanceof LinkFault.Delay || linkFault instanceof LinkFault.RateLimit
                    ? FaultKind.SLOW
                    : FaultKind.PARTITION;
        }
    }

    /// SIGKILL of all nodes at once, with the loss of unsynced bytes; restart at the end.
    record PowerLoss(FaultTargets targets) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.DISK;
        }
    }

    /// SIGTERM, then an immediate restart with a wall clock that is off by `offsetMillis` and a
    /// monotonic clock that runs `driftPpm` parts per million faster; restart with accurate clocks
    /// at the end.
    record ClockSkew(FaultTargets targets, int offsetMillis, int driftPpm) implements Fault {
        @Override
        public FaultKind kind() {
            return FaultKind.CLOCK;
        }
    }

    /// The same fault on other nodes.
    default Fault withLocations(FaultTargets others) {
        return switch (this) {
            case Kill _ -> new Kill(others);
            case Pause _ -> new Pause(others);
            case Restart _ -> new Restart(others);
            case Partition(_, var shape, var manner) -> new Partition(others, shape, manner);
            case PowerLoss _ -> new PowerLoss(others);
            case ClockSkew(_, int offset, int drift) -> new ClockSkew(others, offset, drift);
        };
    }

    /// The fault in words, such as `partition halves (silent) leader`.
    default String description() {
        String what =
                switch (this) {
                    case Kill _ -> "kill -9";
                    case Pause _ -> "pause";
                    case Restart _ -> "restart";
                    case Partition(_, var shape, var manner) ->
                            kind().label()
                                    + " "
                                    + shape.label()
                                    + " ("
                                    + manner.description()
                                    + ")";
                    case PowerLoss _ -> "power loss";
                    case ClockSkew(_, int offset, int drift) ->
                            "clock " + signed(offset) + " ms, " + signed(drift) + " ppm";
                };
        return what + " " + targets();
    }

    private static String signed(int number) {
        return number > 0 ? "+" + number : Integer.toString(number);
    }
}
