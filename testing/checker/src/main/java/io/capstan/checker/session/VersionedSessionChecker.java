package io.capstan.checker.session;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.VersionOrder;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks a key with known versions in one pass: each session remembers the newest version that it
/// wrote and the newest that it read.
final class VersionedSessionChecker {
    private static final int NONE = -1;

    private final History history;
    private final ReadsFrom origins;
    private final EnumSet<SessionGuarantee> guarantees;
    private final VersionOrder versions;
    private final OperationFormatter formatter;
    private final Map<Integer, NewestVersions> sessions = new TreeMap<>();

    /// The rows of the newest versions written and read, or [#NONE].
    private static final class NewestVersions {
        private int wrote = NONE;
        private int read = NONE;
    }

    private VersionedSessionChecker(
            History history, ReadsFrom origins, EnumSet<SessionGuarantee> guarantees) {
        this.history = history;
        this.origins = origins;
        this.guarantees = guarantees;
        this.versions = new VersionOrder(history, origins);
        this.formatter = new OperationFormatter(history);
    }

    static Optional<SessionViolation> check(
            History history, ReadsFrom origins, int[] rows, EnumSet<SessionGuarantee> guarantees) {
        VersionedSessionChecker key = new VersionedSessionChecker(history, origins, guarantees);
        for (int row : rows) {
            if (history.outcome(row) != OperationOutcome.OK) continue;
            Optional<SessionViolation> violation = key.take(row);
            if (violation.isPresent()) {
                return violation;
            }
        }
        return Optional.empty();
    }

    private Optional<SessionViolation> take(int row) {
        NewestVersions session =
                sessions.computeIfAbsent(history.process(row), p -> new NewestVersions());
        return switch (history.kind(row)) {
            case READ -> read(session, row);
            case WRITE, CAS -> write(session, row);
        };
    }

    private Optional<SessionViolation> read(NewestVersions session, int row) {
        boolean told = history.hasVersion(row) || origins.of(row) == ReadsFrom.INITIAL;
        if (!told) {
            return Optional.empty();
        }
        Optional<SessionViolation> violation =
                findOlderVersion(SessionGuarantee.READ_YOUR_WRITES, session.wrote, row)
                        .or(() ->
                                findOlderVersion(
                                        SessionGuarantee.MONOTONIC_READS, session.read, row));
        session.read = newer(session.read, row);
        return violation;
    }

    private Optional<SessionViolation> write(NewestVersions session, int row) {
        Optional<SessionViolation> violation =
                findOlderVersion(SessionGuarantee.MONOTONIC_WRITES, session.wrote, row)
                        .or(() ->
                                findOlderVersion(
                                        SessionGuarantee.WRITES_FOLLOW_READS, session.read, row));
        session.wrote = newer(session.wrote, row);
        return violation;
    }

    private int newer(int known, int row) {
        return known == NONE || versions.isOlder(known, row) ? row : known;
    }

    private Optional<SessionViolation> findOlderVersion(
            SessionGuarantee guarantee, int before, int row) {
        if (!guarantees.contains(guarantee) || before == NONE || !versions.isOlder(row, before)) {
            return Optional.empty();
        }
        return Optional.of(
                new SessionViolation(
                        SessionViolation.breaks(guarantee),
                        row,
                        List.of(conclusion(guarantee, before, row)),
                        List.of(before, row)));
    }

    private String conclusion(SessionGuarantee guarantee, int before, int row) {
        return formatter.describeWithEvents(row)
                + ", "
                + version(row)
                + ", although it "
                + formatter.describePast(before)
                + " before ("
                + formatter.events(before)
                + "), "
                + version(before)
                + ", which is newer. That breaks "
                + guarantee.description()
                + ".";
    }

    private String version(int row) {
        if (!history.hasVersion(row)) return "the initial value";
        boolean asWritten = versions.of(row) < history.version(row);
        return "version " + versions.of(row) + (asWritten ? " when it was written" : "");
    }
}
