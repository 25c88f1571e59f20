package io.capstan.sim.transaction;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.transaction.Step;
import io.capstan.client.Promise;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.swarm.TransactionPlan.Program;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// One client that runs transactions one after the other and retries them as `transact` does.
///
/// Some of its programs crash at a random moment, and some change their node during the commit, so
/// that two coordinators work on it.
final class TransactionClient {
    private static final double CRASHES = 0.02;
    private static final double NODE_CHANGES = 0.15;
    private static final double SMALL_PARTS = 0.15;
    private static final long MILLI = 1_000_000;

    final PlainRequests plain;
    private final SimulatedPort port;
    private final TransactionRecorder recorder;
    private final Randomness random;
    private final TransactionPlan.Commits commits;
    private long process;

    TransactionClient(
            SimulatedPort port,
            TransactionRecorder recorder,
            Randomness random,
            TransactionPlan.Commits commits) {
        this.commits = commits;
        this.port = port;
        this.recorder = recorder;
        this.random = random;
        plain = new PlainRequests(port, recorder);
        process = recorder.nextNumber();
    }

    /// A client with the same session that runs beside this one.
    TransactionClient anotherProcess() {
        return new TransactionClient(port, recorder, random, commits);
    }

    void transact(
            KeyGroup group,
            TransactionOptions options,
            boolean onlyReads,
            Consumer<OperationOutcome> then) {
        new OpenTransaction(group, options, onlyReads, then).begin();
    }

    private final class OpenTransaction {
        private final KeyGroup group;
        private final TransactionOptions options;
        private final boolean onlyReads;
        private final Consumer<OperationOutcome> then;
        private final TransactionId id =
                new TransactionId(port.client().clusterMillis(), recorder.nextNumber());
        private final long programSeed = random.nextLong();
        private List<Step> steps = List.of();
        private long invoked;
        private boolean crashed;
        private boolean ended;

        OpenTransaction(
                KeyGroup group,
                TransactionOptions options,
                boolean onlyReads,
                Consumer<OperationOutcome> then) {
            this.group = group;
            this.options = options;
            this.onlyReads = onlyReads;
            this.then = then;
        }

        void begin() {
            if (random.chance(CRASHES))
                port.schedule(Duration.ofNanos(random.below(100 * MILLI)), this::crash);
            int partRows =
                    random.chance(SMALL_PARTS)
                            ? (int) random.between(1, 3)
                            : TransactionLimits.MAX_PART_ROWS;
            run(
                    TransactionCore.begin(
                            new SimulatedPort(
                                    port.world(),
                                    port.client(),
                                    port.requestDeadline(),
                                    () -> crashed),
                            id,
                            options,
                            partRows));
        }

        private void run(TransactionCore core) {
            ProgramRun program =
                    new ProgramRun(
                            core,
                            group,
                            new Randomness(programSeed),
                            recorder::nextNumber,
                            commits.lockedWrites);
            steps = program.steps;
            invoked = port.monotonicNanos();
            Promise.from(onlyReads ? program::readAll : program::update)
                    .then(_ -> commit(core))
                    .whenDone(
                            this::committed,
                            TransactionFailure.class,
                            failure -> failed(core, failure));
        }

        private Promise<HybridTime> commit(TransactionCore core) {
            if (random.chance(NODE_CHANGES))
                port.schedule(
                        Duration.ofNanos(random.below(10 * MILLI)), port.client()::switchNode);
            if (commits == TransactionPlan.Commits.TWO_PHASE
                    || !random.chance(TransactionPlan.THREE_PHASE_SHARE)) return core.commit();
            if (commits == TransactionPlan.Commits.THREE_PHASE)
                return core.commit(CommitProtocol.THREE_PHASE);
            core.allow(CommitShortcuts.ALL);
            return core.commit();
        }

        private void committed(HybridTime time) {
            if (!steps.isEmpty() && steps.getLast().kind() == Step.Kind.APPEND)
                plain.readOwnAppend(group, steps.getLast());
            end(OperationOutcome.OK, "at " + time);
        }

        private void failed(TransactionCore core, TransactionFailure failure) {
            core.rollback();
            if (!core.canRunAgain()) {
                end(TransactionRecorder.outcomeOf(failure.outcome()), failure.outcome().toString());
                return;
            }
            record(OperationOutcome.FAIL, failure.outcome().toString());
            core.nextRun().whenDone(this::run, TransactionFailure.class, _ -> {});
        }

        private void crash() {
            if (ended) return;
            crashed = true;
            end(OperationOutcome.INFO, "crashed");
        }

        private void end(OperationOutcome outcome, String detail) {
            ended = true;
            record(outcome, detail);
            if (outcome == OperationOutcome.INFO) process = recorder.nextNumber();
            then.accept(outcome);
        }

        private void record(OperationOutcome outcome, String detail) {
            boolean waitedOutClocks =
                    options.commitWait() && options.isolation() != Isolation.READ_COMMITTED;
            boolean isChecked =
                    !onlyReads
                            || options.linearizable()
                            || waitedOutClocks
                            || group.program() == Program.LOCKED_APPEND;
            // A read of the past does not follow what its client did before.
            long as = options.staleness().isZero() ? process : recorder.nextNumber();
            recorder.record(
                    group.program(),
                    recorder.span(as, outcome, invoked),
                    steps,
                    isChecked,
                    id + " " + detail);
            steps = List.of();
        }
    }
}
