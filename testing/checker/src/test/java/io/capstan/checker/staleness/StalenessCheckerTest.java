package io.capstan.checker.staleness;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StalenessCheckerTest {
    private static final long NO_VERSION = -1;

    @Test
    void aReadMayMissWritesYoungerThanTheBound() {
        TimedHistory timed = new TimedHistory().write(0, 1, 0, 10, 1).write(0, 2, 20, 30, 2);
        assertThat(check(timed.read(1, 1, 130, 140, 1), 100, 0).verdict())
                .isInstanceOf(Verdict.Valid.class);
        CheckReport report = check(timed.read(1, 1, 131, 140, 1), 100, 0);
        assertThat(report.verdict()).isInstanceOf(Verdict.Violated.class);
        assertThat(report.violation()).isEqualTo("had a read staler than 0.0000001s");
        assertThat(report.figures().toString()).contains("worst-staleness-nanos 101");
        assertThat(check(timed, 100, 1).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void overlappingWritesAreOrderedOnlyByVersions() {
        TimedHistory overlapping =
                new TimedHistory().write(0, 1, 0, 50, NO_VERSION).write(1, 2, 20, 30, NO_VERSION);
        assertThat(check(overlapping.read(2, 1, 1000, 1010, NO_VERSION), 0, 0).verdict())
                .isInstanceOf(Verdict.Valid.class);
        TimedHistory versioned = new TimedHistory().write(0, 1, 0, 50, 1).write(1, 2, 20, 30, 2);
        assertThat(check(versioned.read(2, 1, 1000, 1010, 1), 0, 0).verdict())
                .isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void aWriteCountsAsFinishedOnceItWasRead() {
        TimedHistory timed = new TimedHistory();
        timed.story.add(0, EventType.INVOKE, "write", "x", Value.of(1), EventMetadata.ofTime(0));
        timed.read(1, 1, 10, 20, NO_VERSION).write(2, 2, 30, 40, NO_VERSION);
        CheckReport report = check(timed.read(1, 1, 1000, 1010, NO_VERSION), 0, 0);
        assertThat(report.figures().toString()).contains("worst-staleness-nanos 960");
        assertThat(check(timed, 0, 10).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void withKnownSinceReadLaterReadsAreNoOlder() {
        TimedHistory timed = new TimedHistory().write(0, 1, 0, 10, 1).write(0, 2, 20, 30, 2);
        StalenessBound bound = new StalenessBound(0, 0, StalenessBound.KnownSince.READ);
        assertThat(check(timed.read(1, 1, 40, 50, 1), bound).verdict())
                .isInstanceOf(Verdict.Valid.class);
        timed.read(2, 2, 45, 55, 2).read(3, 1, 50, 60, 1);
        assertThat(check(timed, bound).verdict()).isInstanceOf(Verdict.Valid.class);
        Verdict verdict = check(timed.read(3, 1, 61, 70, 1), bound).verdict();
        assertThat(verdict.toString()).contains("process 2 read 2").contains("that read had ended");
    }

    @Test
    void aHistoryWithoutValidTimesGivesUnknown() {
        TestHistory story =
                TestHistory.of(HistoryWorkload.BOUNDED).wrote(0, "x", 1).foundNothing(1, "x");
        assertThat(
                        StalenessChecker.check(
                                        story.history(),
                                        new StalenessBound(0, 0),
                                        CheckLimits.standard())
                                .verdict())
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(StalenessChecker.invalidTimes(story.history()).orElseThrow())
                .contains("has no :time");
        TimedHistory backwards = new TimedHistory().write(0, 1, 10, 9, NO_VERSION);
        assertThat(StalenessChecker.invalidTimes(backwards.story.history()).orElseThrow())
                .contains("ends at an earlier :time than it begins");
    }

    @Test
    void theWorstStalenessIsWhatTheDefinitionSays() {
        int stale = 0;
        for (int seed = 0; seed < 4000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean versions = seed % 2 == 0;
            long error = random.nextInt(3) * 7L;
            History history = random(random, versions).story.history();
            long expected = worst(history, versions, error);
            stale += expected > 0 ? 1 : 0;
            CheckReport report =
                    StalenessChecker.check(
                            history, new StalenessBound(20, error), CheckLimits.standard());
            assertThat(report.figures().toString())
                    .as("seed %s", seed)
                    .contains("worst-staleness-nanos " + expected + "]");
            assertThat(report.verdict() instanceof Verdict.Violated).isEqualTo(expected > 20);
        }
        assertThat(stale).isBetween(400, 3600);
    }

    private static TimedHistory random(SplittableRandom random, boolean versions) {
        TimedHistory timed = new TimedHistory();
        long now = 0;
        for (int value = 1; value <= 4; value++) {
            long begin = now + random.nextInt(15);
            timed.write(
                    value,
                    value,
                    begin,
                    begin + 5 + random.nextInt(40),
                    versions ? random.nextInt(6) : -1);
            now = begin;
        }
        for (int i = 0; i < 2; i++) {
            now += random.nextInt(50);
            int value = random.nextInt(5);
            long version = versions && value > 0 ? timed.version(value) : -1;
            timed.read(10 + i, value, now + 60, now + 65, version);
        }
        return timed;
    }

    /// The largest staleness by definition: the longest time since an acknowledged write that a
    /// read missed.
    private static long worst(History history, boolean versions, long error) {
        long worst = 0;
        for (int read = 0; read < history.size(); read++) {
            for (int write = 0; write < history.size(); write++) {
                boolean pair =
                        history.kind(read) == RegisterOperationKind.READ
                                && history.kind(write) == RegisterOperationKind.WRITE
                                && history.outcome(write) == OperationOutcome.OK;
                if (!pair || !misses(history, read, write, versions, error)) continue;
                long since =
                        history.time(history.invoked(read))
                                - history.time(history.completed(write));
                worst = Math.max(worst, since - error);
            }
        }
        return worst;
    }

    private static boolean misses(
            History history, int read, int write, boolean versions, long error) {
        if (history.first(read) == history.initial()) return true;
        if (versions) return history.version(read) < history.version(write);
        for (int origin = 0; origin < history.size(); origin++) {
            boolean wrote =
                    history.kind(origin) == RegisterOperationKind.WRITE
                            && history.first(origin) == history.first(read);
            if (!wrote) continue;
            long ended = history.time(history.completed(origin));
            return ended + error < history.time(history.invoked(write));
        }
        return false;
    }

    private static CheckReport check(TimedHistory timed, long nanos, long error) {
        return check(timed, new StalenessBound(nanos, error));
    }

    private static CheckReport check(TimedHistory timed, StalenessBound bound) {
        return StalenessChecker.check(timed.story.history(), bound, CheckLimits.standard());
    }

    /// A history with times, which need not be in the order of events.
    private static final class TimedHistory {
        private final TestHistory story = TestHistory.of(HistoryWorkload.BOUNDED);
        private final long[] versions = new long[10];

        private TimedHistory write(long process, int value, long begin, long end, long version) {
            versions[value] = version;
            return add(process, "write", Value.of(value), Value.of(value), begin, end, version);
        }

        private TimedHistory read(long process, int value, long begin, long end, long version) {
            Value found = value == 0 ? Value.nil() : Value.of(value);
            return add(process, "read", Value.nil(), found, begin, end, version);
        }

        private TimedHistory add(
                long process,
                String function,
                Value asked,
                Value found,
                long begin,
                long end,
                long version) {
            story.add(process, EventType.INVOKE, function, "x", asked, EventMetadata.ofTime(begin));
            EventMetadata ended =
                    new EventMetadata(
                            version < 0 ? null : Value.of(version), Value.of(end), false, null);
            story.add(process, EventType.OK, function, "x", found, ended);
            return this;
        }

        private long version(int value) {
            return versions[value];
        }
    }
}
