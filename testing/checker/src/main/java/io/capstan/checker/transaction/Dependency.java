package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import java.util.Locale;

/// An edge of the [DependencyGraph]: one transaction must come before another.
///
/// @param key nil for the order of a process or of real time
record Dependency(int from, int to, Kind kind, Value key, Reason reason) {
    /// Why the second transaction comes later.
    enum Kind {
        /// It wrote a later version.
        WW,
        /// It read a version of the first.
        WR,
        /// It wrote a later version than the first read.
        RW,
        /// It wrote a row that a scan of the first did not find.
        PREDICATE_RW,
        PROCESS,
        REALTIME;

        boolean isAntiDependency() {
            return this == RW || this == PREDICATE_RW;
        }

        /// The order that a level must respect for the edge to count.
        IsolationLevel.Order order() {
            return switch (this) {
                case WW, WR, RW, PREDICATE_RW -> IsolationLevel.Order.NONE;
                case PROCESS -> IsolationLevel.Order.PROCESS;
                case REALTIME -> IsolationLevel.Order.REALTIME;
            };
        }

        /// Whether the cycles that a level forbids can have such an edge.
        boolean countsAt(IsolationLevel level) {
            return switch (this) {
                case WW -> true;
                case WR -> level.implies(IsolationLevel.READ_COMMITTED);
                case RW -> level.isAboveReadCommitted();
                case PREDICATE_RW -> level.implies(IsolationLevel.SNAPSHOT_ISOLATION);
                case PROCESS, REALTIME -> order().compareTo(level.order()) <= 0;
            };
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// Puts a dependency between two transactions into words, which few ever need.
    @FunctionalInterface
    interface Reason {
        String explain(int from, int to);
    }

    static Dependency process(int from, int to) {
        return new Dependency(
                from,
                to,
                Kind.PROCESS,
                Value.nil(),
                (first, second) ->
                        "one process ran "
                                + FoundAnomalies.name(first)
                                + " and later "
                                + FoundAnomalies.name(second));
    }

    static Dependency realtime(int from, int to) {
        return new Dependency(
                from,
                to,
                Kind.REALTIME,
                Value.nil(),
                (first, second) ->
                        FoundAnomalies.name(first)
                                + " had completed before "
                                + FoundAnomalies.name(second)
                                + " began");
    }

    Dependency between(int tail, int head) {
        return new Dependency(tail, head, kind, key, reason);
    }

    /// Whether it follows from when the transactions ran, not from their data.
    boolean isTemporal() {
        return kind.order() != IsolationLevel.Order.NONE;
    }
}
