package io.capstan.sim.transaction;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.checker.transaction.Step;
import io.capstan.checker.transaction.Transaction;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.transaction.Isolation;
import io.capstan.sim.swarm.TransactionPlan.Program;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.function.Consumer;

/// Hands out the unique numbers of a run, and passes what clients observed to the trace and the
/// check.
final class TransactionRecorder {
    final IsolationCheck check;
    private final World world;
    private final Isolation isolation;
    private final Consumer<String> trace;
    private long lastNumber;

    TransactionRecorder(
            World world, Isolation isolation, IsolationCheck check, Consumer<String> trace) {
        this.world = world;
        this.isolation = isolation;
        this.check = check;
        this.trace = trace;
    }

    /// For values, processes and ids.
    long nextNumber() {
        return ++lastNumber;
    }

    /// The span of something that began at `invoked` and ends now.
    OperationSpan span(long process, OperationOutcome outcome, long invoked) {
        return OperationSpan.of(process, outcome, invoked, world.now());
    }

    /// `isChecked`: it saw or wrote the newest rows at one moment within its span.
    void record(
            Program program,
            OperationSpan span,
            List<Step> steps,
            boolean isChecked,
            String detail) {
        trace.accept(
                "process " + span.process() + " " + span.outcome() + " " + steps + " " + detail);
        boolean isSerializable =
                program == Program.LOCKED_APPEND || (program == Program.BANK && isChecked);
        check.add(
                program,
                isSerializable ? IsolationLevel.SERIALIZABLE : IsolationCheck.levelOf(isolation),
                new Transaction(span, steps),
                isChecked);
    }

    static OperationOutcome outcomeOf(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done done)
            return done.result() instanceof Result.ConditionFailed
                    ? OperationOutcome.FAIL
                    : OperationOutcome.OK;
        return outcome instanceof Outcome.Unknown ? OperationOutcome.INFO : OperationOutcome.FAIL;
    }
}
