package io.capstan.checker.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomSessionHistory;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.session.SessionChecker;
import io.capstan.checker.session.SessionGuarantee;
import java.util.EnumSet;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamingSessionCheckerTest {
    private static final Value X = Value.of("x");
    private static final Value Y = Value.of("y");

    private final Sessions sessions = new Sessions();

    /// Sessions that have at most one open operation each.
    private record Sessions(StreamingSessionChecker checker, EnumSet<SessionGuarantee> held) {
        Sessions() {
            this(new StreamingSessionChecker(), EnumSet.allOf(SessionGuarantee.class));
        }

        Optional<GuaranteeViolation> writeAcknowledged(long session, Value key, long version) {
            return checker.writeAcknowledged(
                    session, key, version, checker.knownVersions(session, key), held);
        }

        Optional<GuaranteeViolation> read(long session, Value key, long version) {
            return checker.read(session, key, version, checker.knownVersions(session, key), held);
        }

        Optional<GuaranteeViolation> readNothing(long session, Value key) {
            return read(session, key, StreamingSessionChecker.NO_VERSION);
        }
    }

    @Test
    void anOlderVersionThanTheSessionKnowsIsAViolation() {
        assertThat(sessions.writeAcknowledged(1, X, 10)).isEmpty();
        assertThat(sessions.read(2, X, 9)).isEmpty();
        assertThat(sessions.read(2, X, 10)).isEmpty();
        assertThat(sessions.read(1, X, 9).orElseThrow())
                .hasToString(
                        "key \"x\": session 1 read version 9, although it had written version 10"
                                + " before. That breaks read your writes.");
        assertThat(sessions.read(2, X, 9).orElseThrow().guarantee()).isEqualTo("monotonic reads");
        assertThat(sessions.writeAcknowledged(2, X, 8).orElseThrow().guarantee())
                .isEqualTo("writes follow reads");
        assertThat(sessions.writeAcknowledged(1, X, 8).orElseThrow().guarantee())
                .isEqualTo("monotonic writes");
        assertThat(sessions.read(1, Y, 1)).isEmpty();
    }

    @Test
    void anEmptyReadIsAViolationIfTheSessionKnowsAVersion() {
        sessions.writeAcknowledged(1, X, 10);
        assertThat(sessions.readNothing(2, X)).isEmpty();
        assertThat(sessions.readNothing(1, X).orElseThrow().explanation()).contains("read nothing");
    }

    @Test
    void anOperationDependsOnWhatItsSessionKnewAtInvocation() {
        StreamingSessionChecker checker = sessions.checker();
        StreamingSessionChecker.KnownVersions before = checker.knownVersions(1, X);
        sessions.writeAcknowledged(1, X, 10);
        EnumSet<SessionGuarantee> held = EnumSet.allOf(SessionGuarantee.class);
        assertThat(checker.read(1, X, 5, before, held)).isEmpty();
        held.remove(SessionGuarantee.READ_YOUR_WRITES);
        assertThat(checker.read(1, X, 5, checker.knownVersions(1, X), held)).isEmpty();
    }

    @Test
    void anOlderReadDoesNotLowerTheKnownVersion() {
        Sessions some =
                new Sessions(
                        new StreamingSessionChecker(),
                        EnumSet.of(SessionGuarantee.WRITES_FOLLOW_READS));
        assertThat(some.read(1, X, 10)).isEmpty();
        assertThat(some.read(1, X, 5)).isEmpty();
        assertThat(some.writeAcknowledged(1, X, 7).orElseThrow().guarantee())
                .isEqualTo("writes follow reads");
    }

    @Test
    void theStreamingCheckerAgreesWithTheWholeHistory() {
        int lapses = 0;
        for (int seed = 0; seed < 3000; seed++) {
            var shape =
                    new RandomSessionHistory.Parameters(
                            HistoryWorkload.SESSIONS,
                            4 + seed % 9,
                            1 + seed % 3,
                            1 + seed % 2,
                            true);
            History history = RandomSessionHistory.history(seed, shape).history();
            boolean whole =
                    SessionChecker.check(history, CheckLimits.standard()).verdict()
                            instanceof Verdict.Valid;
            boolean phantom = readsWhatNobodyWrote(history);
            boolean stream = stream(history).isEmpty();
            lapses += stream ? 0 : 1;
            if (!phantom) assertThat(stream).as("seed %s", seed).isEqualTo(whole);
        }
        assertThat(lapses).isBetween(300, 2700);
    }

    private static Optional<GuaranteeViolation> stream(History history) {
        Sessions sessions = new Sessions();
        for (int row = 0; row < history.size(); row++) {
            if (history.outcome(row) != OperationOutcome.OK) continue;
            Value key = history.key(history.keyOf(row));
            int session = history.process(row);
            Optional<GuaranteeViolation> lapse =
                    history.kind(row) == RegisterOperationKind.WRITE
                            ? sessions.writeAcknowledged(session, key, history.version(row))
                            : history.hasVersion(row)
                                    ? sessions.read(session, key, history.version(row))
                                    : sessions.readNothing(session, key);
            if (lapse.isPresent()) return lapse;
        }
        return Optional.empty();
    }

    private static boolean readsWhatNobodyWrote(History history) {
        ReadsFrom origins = ReadsFrom.of(history);
        return IntStream.range(0, history.size())
                .anyMatch(row -> origins.of(row) == ReadsFrom.UNWRITTEN);
    }
}
