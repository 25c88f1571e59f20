package io.capstan.checker.session;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks a key without versions. Each guarantee forces some writes to be older than others; a
/// cycle of these constraints is a violation. Each constraint is an edge from the older write to
/// the newer one.
///
/// If monotonic writes are checked, it is enough that a session's read is no older than its
/// *latest* write. If monotonic reads are checked, it is enough that its write is newer than what
/// it read *last*. The rest follows by transitivity. Otherwise all earlier operations are compared,
/// up to [#MAX_EDGES].
final class UnversionedKeyChecker {
    /// Maximum number of constraints for one key. Further ones are ignored, which may hide a
    /// violation but never creates one; the result says so.
    static final int MAX_EDGES = 2_000_000;

    private final History history;
    private final ReadsFrom origins;
    private final int[] rows;
    private final EnumSet<SessionGuarantee> guarantees;
    private final OperationFormatter formatter;
    private final Map<Integer, SessionOperations> sessions = new TreeMap<>();
    private final Map<Integer, Integer> nodes = new TreeMap<>();
    private final List<OrderConstraint> constraints = new ArrayList<>();
    private final DirectedGraph order;
    private Optional<SessionViolation> directViolation = Optional.empty();
    private boolean truncated;

    /// What a session did on this key so far: the rows of its acknowledged writes and of its reads
    /// with a known source. If the latest one is enough, only that is kept.
    private static final class SessionOperations {
        private final List<Integer> wrote = new ArrayList<>();
        private final List<Integer> read = new ArrayList<>();
    }

    /// A session did `before` and then `after`, so the version of `after` must not be older.
    private record OrderConstraint(SessionGuarantee guarantee, int before, int after) {}

    private UnversionedKeyChecker(
            History history, ReadsFrom origins, int[] rows, EnumSet<SessionGuarantee> guarantees) {
        this.history = history;
        this.origins = origins;
        this.rows = rows;
        this.guarantees = guarantees;
        this.formatter = new OperationFormatter(history);
        for (int row : rows) {
            if (history.kind(row) != RegisterOperationKind.READ) nodes.put(row, nodes.size());
        }
        this.order = new DirectedGraph(nodes.size());
    }

    /// @param violation the violation, if any
    /// @param truncated whether constraints were ignored because of [#MAX_EDGES]
    record KeyResult(Optional<SessionViolation> violation, boolean truncated) {}

    static KeyResult check(
            History history, ReadsFrom origins, int[] rows, EnumSet<SessionGuarantee> guarantees) {
        UnversionedKeyChecker key = new UnversionedKeyChecker(history, origins, rows, guarantees);
        return new KeyResult(key.check(), key.truncated);
    }

    private Optional<SessionViolation> check() {
        for (int row : rows) {
            take(row);
            if (directViolation.isPresent()) {
                return directViolation;
            }
        }
        int[] cycle = order.cycle();
        return cycle.length == 0 ? Optional.empty() : Optional.of(explain(cycle));
    }

    private void take(int row) {
        SessionOperations session =
                sessions.computeIfAbsent(history.process(row), p -> new SessionOperations());
        switch (history.kind(row)) {
            case READ -> read(session, row);
            case WRITE, CAS -> write(session, row);
        }
    }

    private void read(SessionOperations session, int row) {
        int origin = origins.of(row);
        if (history.outcome(row) != OperationOutcome.OK || origin == ReadsFrom.AMBIGUOUS) {
            return;
        }
        addConstraint(SessionGuarantee.READ_YOUR_WRITES, session.wrote, row);
        addConstraint(SessionGuarantee.MONOTONIC_READS, session.read, row);
        remember(session.read, row, SessionGuarantee.MONOTONIC_READS);
    }

    private void write(SessionOperations session, int row) {
        if (history.outcome(row) == OperationOutcome.FAIL) {
            return;
        }
        addConstraint(SessionGuarantee.MONOTONIC_WRITES, session.wrote, row);
        addConstraint(SessionGuarantee.WRITES_FOLLOW_READS, session.read, row);
        if (history.outcome(row) == OperationOutcome.OK) {
            remember(session.wrote, row, SessionGuarantee.MONOTONIC_WRITES);
        }
    }

    private void remember(List<Integer> known, int row, SessionGuarantee chain) {
        if (guarantees.contains(chain)) known.clear();
        known.add(row);
    }

    private void addConstraint(SessionGuarantee guarantee, List<Integer> before, int after) {
        if (!guarantees.contains(guarantee)) {
            return;
        }
        for (int row : before) {
            if (truncated) return;
            addConstraint(new OrderConstraint(guarantee, row, after));
        }
    }

    private void addConstraint(OrderConstraint piece) {
        int older = version(piece.before);
        int newer = version(piece.after);
        if (older == ReadsFrom.INITIAL || older == newer) {
            return;
        }
        if (newer == ReadsFrom.INITIAL) {
            directViolation = Optional.of(explain(piece));
        } else if (order.edges() == MAX_EDGES) {
            truncated = true;
        } else {
            order.add(node(older), node(newer));
            constraints.add(piece);
        }
    }

    private int node(int write) {
        return nodes.getOrDefault(write, 0);
    }

    /// The write whose version an operation wrote or read.
    private int version(int row) {
        return history.kind(row) == RegisterOperationKind.READ ? origins.of(row) : row;
    }

    private SessionViolation explain(OrderConstraint piece) {
        String story =
                formatter.describeWithEvents(piece.after)
                        + ", the initial value, although it "
                        + formatter.describePast(piece.before)
                        + " before ("
                        + formatter.events(piece.before)
                        + "). That breaks "
                        + piece.guarantee.description()
                        + ".";
        return new SessionViolation(
                SessionViolation.breaks(piece.guarantee),
                piece.after,
                List.of(story),
                List.of(piece.before, piece.after, version(piece.before)));
    }

    /// Explains a cycle. The constraint that arose last contradicts the others, so it comes first.
    private SessionViolation explain(int[] cycle) {
        int latest = 0;
        List<Integer> proof = new ArrayList<>();
        for (int i = 0; i < cycle.length; i++) {
            OrderConstraint piece = constraints.get(cycle[i]);
            proof.addAll(List.of(piece.before, piece.after));
            proof.addAll(List.of(version(piece.before), version(piece.after)));
            latest = ended(piece) > ended(constraints.get(cycle[latest])) ? i : latest;
        }
        OrderConstraint last = constraints.get(cycle[latest]);
        List<String> story = new ArrayList<>(List.of(conclusion(last)));
        for (int i = 1; i < cycle.length; i++) {
            story.add(reason(constraints.get(cycle[(latest + i) % cycle.length])));
        }
        return new SessionViolation(
                SessionViolation.breaks(last.guarantee), last.after, story, proof);
    }

    private int ended(OrderConstraint piece) {
        return history.completed(piece.after) == History.NEVER
                ? history.invoked(piece.after)
                : history.completed(piece.after);
    }

    private String conclusion(OrderConstraint last) {
        return formatter.describeWithEvents(last.after)
                + ", although it "
                + formatter.describePast(last.before)
                + " before ("
                + formatter.events(last.before)
                + "), and "
                + value(last.after)
                + " is older than "
                + value(last.before)
                + ". That breaks "
                + last.guarantee.description()
                + ".";
    }

    private String reason(OrderConstraint piece) {
        return value(piece.before)
                + " is older than "
                + value(piece.after)
                + ": "
                + formatter.describeWithEvents(piece.before)
                + " and then "
                + formatter.describePast(piece.after)
                + " ("
                + formatter.events(piece.after)
                + "; "
                + piece.guarantee.description()
                + ").";
    }

    private String value(int row) {
        return history.value(history.first(row)).toString();
    }
}
