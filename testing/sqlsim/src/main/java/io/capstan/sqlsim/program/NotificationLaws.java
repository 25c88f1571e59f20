package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// What listeners may and must receive, judged by what clients can see.
///
/// Laws
/// 1. A listener gets nothing twice, nothing that was rolled back or has failed, and nothing that
///    was acknowledged before its LISTEN began.
/// 2. Once it has a number, it has all that were sent after its LISTEN was acknowledged, and were
///    acknowledged before that number's commit began. It gets none of these later.
/// 3. All listeners get the numbers in the same order.
final class NotificationLaws {
    private static final class Sent {
        final boolean hasRow;
        long commitBeganNanos;
        long acknowledgedNanos = Long.MAX_VALUE;
        boolean hasFailed;
        boolean wasReceived;

        Sent(boolean hasRow, long nowNanos) {
            this.hasRow = hasRow;
            commitBeganNanos = nowNanos;
        }
    }

    private final Map<Long, Sent> sent = new TreeMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    /// Returns the number that the transaction is to send.
    long willSend(SqlAttempt attempt, boolean hasRow) {
        SqlRun run = attempt.run;
        long number = run.nextNumber();
        var message = new Sent(hasRow, run.nowNanos());
        sent.put(number, message);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK) message.acknowledgedNanos = run.nowNanos();
            message.hasFailed = outcome == OperationOutcome.FAIL;
            if (message.hasFailed && message.wasReceived)
                run.report(
                        ViolationCollector.FEED,
                        number + " was received, but its transaction has failed");
        });
        return number;
    }

    void willCommit(long number, SqlRun run) {
        Objects.requireNonNull(sent.get(number)).commitBeganNanos = run.nowNanos();
    }

    /// Create it before its LISTEN is sent.
    final class Listener {
        private final SqlRun run;
        private final long session;
        private final long askedNanos;
        private final List<Long> order = new ArrayList<>();
        private long begunNanos;

        Listener(SqlRun run, long session) {
            this.run = run;
            this.session = session;
            askedNanos = run.nowNanos();
        }

        void hasBegun() {
            begunNanos = run.nowNanos();
            listeners.add(this);
        }

        boolean has(long number) {
            return order.contains(number);
        }

        /// Returns whether the number's transaction has inserted a row.
        boolean received(long number) {
            run.trace("session " + session + " is notified of " + number);
            Sent message = sent.get(number);
            if (message == null || message.hasFailed)
                return violates(number, "which was rolled back");
            message.wasReceived = true;
            if (has(number)) return violates(number, "a second time");
            if (message.acknowledgedNanos < askedNanos)
                return violates(number, "from before its LISTEN");
            sent.forEach((other, its) -> {
                if (its.commitBeganNanos > begunNanos
                        && its.acknowledgedNanos < message.commitBeganNanos
                        && !has(other)) violates(number, "but not the earlier " + other);
            });
            for (Listener other : listeners) requireSameOrder(number, other);
            order.add(number);
            return message.hasRow;
        }

        private void requireSameOrder(long number, Listener other) {
            int place = other.order.indexOf(number);
            if (place >= 0
                    && !Collections.disjoint(order, other.order.subList(place, other.order.size())))
                violates(
                        number,
                        "after "
                                + order
                                + ", but session "
                                + other.session
                                + " has "
                                + other.order);
        }

        private boolean violates(long number, String how) {
            run.report(
                    ViolationCollector.FEED,
                    "session " + session + " has received " + number + " " + how);
            return false;
        }
    }
}
