package io.capstan.verify.live;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.recording.judge.ExpectedGuarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.HistorySlice;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.record.OperationGenerator;
import io.capstan.verify.record.OperationMix;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Reads and writes of single keys, judged by the table's consistency level.
public final class SingleKeyLoad extends LiveWorkload {
    private final OperationMix mix;
    private final ExpectedGuarantees expected;

    public SingleKeyLoad(OperationMix mix, ExpectedGuarantees expected) {
        this.mix = mix;
        this.expected = expected;
    }

    @Override
    WorkloadClient client(int number, List<List<Integer>> stations, RunContext run) {
        ClientSessions sessions = run.sessions(stations);
        if (expected.table().policy().has(Trait.BYZANTINE)) sessions.open(run.table().name());
        OperationGenerator script =
                new OperationGenerator(number, mix, expected.table(), run.seed());
        return new ClientLoop(sessions, script, run.recorder(), run.table().id(), run.stop());
    }

    @Override
    RunVerdict check(RunHistory history, CheckLimits limits) {
        return expected.check(history, limits);
    }

    @Override
    Optional<LiveWorkload> withoutClaim() {
        if (expected.isPromised()) return Optional.empty();
        Guarantees table = expected.table();
        return Optional.of(
                new SingleKeyLoad(
                        mix, new ExpectedGuarantees(table, table.policy().consistency())));
    }

    @Override
    long requiredSuccesses(Duration duration) {
        return 1;
    }

    @Override
    public String label() {
        return mix.label();
    }

    @Override
    public String claim() {
        return expected.toString();
    }

    /// For a table with a single order, gives only the operations that belong to that order, so
    /// that the history can be checked as a whole.
    @Override
    public void events(RunHistory history, Consumer<HistoryEvent> sink) {
        boolean ordered =
                expected.table().policy().has(Trait.ONE_ORDER)
                        && expected.table().policy().has(Trait.LINEARIZABLE);
        HistorySlice.events(
                history,
                operation -> !ordered || operation.isLinearizable(),
                expected.keepsSiblings(),
                sink);
    }
}
