package io.capstan.checker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomSessionHistory;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.VersionOrder;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares the checker with the definition: is there an order of a key's writes in which no
/// session reads or writes anything older than allowed? All orders are tried.
class SessionDefinitionTest {
    private static final int HISTORIES = 6000;

    @Test
    void withoutVersionsSomeOrderOfTheWritesMustFit() {
        int violated = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            var shape =
                    new RandomSessionHistory.Parameters(
                            HistoryWorkload.SESSIONS, 4 + seed % 5, 1 + seed % 3, 1, false);
            History history = RandomSessionHistory.history(seed, shape).history();
            EnumSet<SessionGuarantee> some = some(seed);
            boolean expected = someOrderFits(history, some);
            violated += expected ? 0 : 1;
            assertThat(isValid(history, some)).as("seed %s %s", seed, some).isEqualTo(expected);
        }
        assertThat(violated).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
    }

    @Test
    void withVersionsTheOrderIsGiven() {
        int violated = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            var shape =
                    new RandomSessionHistory.Parameters(
                            HistoryWorkload.SESSIONS, 4 + seed % 7, 1 + seed % 3, 1, true);
            History history = RandomSessionHistory.history(~seed, shape).history();
            if (!VersionOrder.areKnown(history, rows(history))) continue;
            EnumSet<SessionGuarantee> some = some(seed);
            boolean expected =
                    written(history) && fits(history, some, row -> version(history, row));
            violated += expected ? 0 : 1;
            assertThat(isValid(history, some)).as("seed %s %s", seed, some).isEqualTo(expected);
        }
        assertThat(violated).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
    }

    private static EnumSet<SessionGuarantee> some(int seed) {
        EnumSet<SessionGuarantee> some = EnumSet.noneOf(SessionGuarantee.class);
        int bits = seed;
        for (SessionGuarantee guarantee : SessionGuarantee.values()) {
            if ((bits & 1) == 0) some.add(guarantee);
            bits >>= 1;
        }
        return some;
    }

    private static boolean isValid(History history, EnumSet<SessionGuarantee> guarantees) {
        return SessionChecker.check(history, guarantees, CheckLimits.standard()).verdict()
                instanceof Verdict.Valid;
    }

    /// Ranks the versions of operations: an older one has a smaller rank.
    private interface VersionRank {
        long of(int row);
    }

    private static int[] rows(History history) {
        int[][] rows = history.rowsByKey();
        return rows.length == 0 ? new int[0] : rows[0];
    }

    private static long version(History history, int row) {
        return history.hasVersion(row) ? history.version(row) : Long.MIN_VALUE;
    }

    /// Whether every value that was read had been written.
    private static boolean written(History history) {
        for (int row = 0; row < history.size(); row++) {
            if (readsValue(history, row) && writer(history, row) < 0) return false;
        }
        return true;
    }

    private static boolean readsValue(History history, int row) {
        return history.kind(row) == RegisterOperationKind.READ
                && history.first(row) != history.initial();
    }

    private static int writer(History history, int read) {
        for (int row = 0; row < history.size(); row++) {
            boolean wrote =
                    history.kind(row) == RegisterOperationKind.WRITE
                            && history.outcome(row) != OperationOutcome.FAIL
                            && history.invoked(row) < history.completed(read);
            if (wrote && history.first(row) == history.first(read)) return row;
        }
        return -1;
    }

    private static boolean someOrderFits(History history, EnumSet<SessionGuarantee> guarantees) {
        if (!written(history)) return false;
        List<Integer> writes = new ArrayList<>();
        for (int row = 0; row < history.size(); row++) {
            boolean failed = history.outcome(row) == OperationOutcome.FAIL;
            if (history.kind(row) == RegisterOperationKind.WRITE && !failed) writes.add(row);
        }
        return someOrderFits(history, guarantees, writes, new ArrayList<>());
    }

    private static boolean someOrderFits(
            History history,
            EnumSet<SessionGuarantee> guarantees,
            List<Integer> left,
            List<Integer> order) {
        if (left.isEmpty()) {
            return fits(
                    history,
                    guarantees,
                    row ->
                            readsValue(history, row)
                                    ? order.indexOf(writer(history, row))
                                    : order.indexOf(row));
        }
        for (int next : left) {
            List<Integer> rest = left.stream().filter(write -> write != next).toList();
            order.addLast(next);
            boolean fits = someOrderFits(history, guarantees, rest, order);
            order.removeLast();
            if (fits) return true;
        }
        return false;
    }

    private static boolean fits(
            History history, EnumSet<SessionGuarantee> guarantees, VersionRank order) {
        for (int before = 0; before < history.size(); before++) {
            for (int after = before + 1; after < history.size(); after++) {
                boolean session =
                        history.process(before) == history.process(after)
                                && history.outcome(before) == OperationOutcome.OK
                                && history.outcome(after) != OperationOutcome.FAIL;
                boolean promised = guarantees.contains(promise(history, before, after));
                boolean known =
                        history.outcome(after) == OperationOutcome.OK
                                || !history.hasVersion(before);
                if (session && promised && known && order.of(after) < order.of(before))
                    return false;
            }
        }
        return true;
    }

    private static SessionGuarantee promise(History history, int before, int after) {
        boolean wrote = history.kind(before) == RegisterOperationKind.WRITE;
        return history.kind(after) == RegisterOperationKind.WRITE
                ? wrote ? SessionGuarantee.MONOTONIC_WRITES : SessionGuarantee.WRITES_FOLLOW_READS
                : wrote ? SessionGuarantee.READ_YOUR_WRITES : SessionGuarantee.MONOTONIC_READS;
    }
}
