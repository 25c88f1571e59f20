package io.capstan.core.consistency;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The consistency level of a request: how recent the answer must be. The table in
/// `docs/use/guarantees.md` says what each level means for each protocol.
///
/// Order: linearizable > causal > read_your_writes, monotonic_reads > eventual; linearizable >
/// bounded(d) > eventual, smaller d stronger.
public sealed interface Consistency extends FormerLevelMethods {
    /// Whether this level equals `floor` or is stronger. This is a partial order: `causal` and
    /// `bounded(d)` are not comparable.
    boolean isAtLeast(Consistency floor);

    /// What this level guarantees, as the end of the sentence "the answer …".
    String promise();

    /// The latest acknowledged state, in real time.
    record Linearizable() implements Consistency {
        @Override
        public boolean isAtLeast(Consistency floor) {
            return true;
        }

        @Override
        public String promise() {
            return "reflects every write acknowledged before the read began";
        }

        @Override
        public String toString() {
            return "linearizable";
        }
    }

    /// The answer includes everything that was acknowledged more than `staleness` ago.
    record Bounded(Duration staleness) implements Consistency {
        /// A bound must be below this value, one year.
        public static final Duration MAX_STALENESS = Duration.ofDays(365);

        public Bounded {
            Invariant.check(
                    !staleness.isNegative() && staleness.compareTo(MAX_STALENESS) < 0,
                    "a staleness of %s",
                    staleness);
        }

        @Override
        public boolean isAtLeast(Consistency floor) {
            return floor instanceof Eventual
                    || (floor instanceof Bounded(Duration allowed)
                            && staleness.compareTo(allowed) <= 0);
        }

        @Override
        public String promise() {
            return "includes everything acknowledged more than "
                    + Durations.format(staleness)
                    + " ago";
        }

        @Override
        public String toString() {
            return "bounded(" + Durations.format(staleness) + ")";
        }
    }

    /// The answer includes everything that the session wrote or read, and everything that those
    /// depend on.
    record Causal() implements Consistency {
        @Override
        public boolean isAtLeast(Consistency floor) {
            return !(floor instanceof Linearizable || floor instanceof Bounded);
        }

        @Override
        public String promise() {
            return "includes all that the session wrote or read, and what those depend on";
        }

        @Override
        public String toString() {
            return "causal";
        }
    }

    /// The answer includes everything that the session wrote.
    record ReadYourWrites() implements Consistency {
        @Override
        public boolean isAtLeast(Consistency floor) {
            return floor instanceof ReadYourWrites || floor instanceof Eventual;
        }

        @Override
        public String promise() {
            return "includes all that the session wrote";
        }

        @Override
        public String toString() {
            return "read_your_writes";
        }
    }

    /// The answer includes everything that the session has read.
    record MonotonicReads() implements Consistency {
        @Override
        public boolean isAtLeast(Consistency floor) {
            return floor instanceof MonotonicReads || floor instanceof Eventual;
        }

        @Override
        public String promise() {
            return "is never older than what the session has already read";
        }

        @Override
        public String toString() {
            return "monotonic_reads";
        }
    }

    /// The answer may be any past state, or one that other replicas have yet to reach.
    record Eventual() implements Consistency {
        @Override
        public boolean isAtLeast(Consistency floor) {
            return floor instanceof Eventual;
        }

        @Override
        public String promise() {
            return "may be out of date; replicas converge once writes stop";
        }

        @Override
        public String toString() {
            return "eventual";
        }
    }

    Consistency LINEARIZABLE = new Linearizable();
    Consistency CAUSAL = new Causal();
    Consistency READ_YOUR_WRITES = new ReadYourWrites();
    Consistency MONOTONIC_READS = new MonotonicReads();
    Consistency EVENTUAL = new Eventual();
}
