package io.capstan.sim.transaction;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.Step;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.sim.swarm.TransactionPlan.Program;
import io.capstan.sim.transaction.KeyGroup.TableKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Requests outside transactions on the same rows. Each counts as a transaction of one step.
record PlainRequests(SimulatedPort port, TransactionRecorder recorder) {
    /// A linearizable get, and then a put or an append by compare-and-set.
    void readAndWrite(KeyGroup group, TableKey key, Consumer<OperationOutcome> then) {
        long invoked = port.monotonicNanos();
        submit(
                key,
                Consistency.LINEARIZABLE,
                Requests.get(key.key()),
                outcome -> {
                    Optional<Bytes> found = valueOf(outcome);
                    if (found.isEmpty()) {
                        then.accept(OperationOutcome.FAIL);
                        return;
                    }
                    record(
                            group,
                            invoked,
                            outcome,
                            Step.read(key.name(), group.valueOf(found.get())));
                    write(group, key, found.get(), then);
                });
    }

    private void write(
            KeyGroup group, TableKey key, Bytes before, Consumer<OperationOutcome> then) {
        long invoked = port.monotonicNanos();
        long value = recorder.nextNumber();
        boolean isRegister = group.program() == Program.RW_REGISTER;
        Command command =
                isRegister
                        ? Requests.put(key.key(), Bytes.ofLong(value))
                        : Requests.compareAndSet(
                                key.key(),
                                Optional.of(before).filter(list -> !list.isEmpty()),
                                before.concat(Bytes.ofLong(value)));
        submit(
                key,
                Consistency.LINEARIZABLE,
                command,
                outcome -> {
                    record(
                            group,
                            invoked,
                            outcome,
                            new Step(
                                    isRegister ? Step.Kind.WRITE : Step.Kind.APPEND,
                                    key.name(),
                                    Value.of(value)));
                    then.accept(TransactionRecorder.outcomeOf(outcome));
                });
    }

    /// Checks that the session sees an append that it has just committed, at any replica.
    void readOwnAppend(KeyGroup group, Step append) {
        TableKey key =
                group.keys().stream()
                        .filter(each -> each.name().equals(append.key()))
                        .findFirst()
                        .orElseThrow();
        submit(
                key,
                Consistency.READ_YOUR_WRITES,
                Requests.get(key.key()),
                outcome ->
                        valueOf(outcome)
                                .map(group::valueOf)
                                .ifPresent(list -> {
                                    if (list instanceof Value.VectorValue(List<Value> elements)
                                            && elements.contains(append.value())) return;
                                    recorder.check.report(
                                            "a client committed "
                                                    + append
                                                    + ", and then read "
                                                    + list
                                                    + " at read_your_writes");
                                }));
    }

    private void record(KeyGroup group, long invoked, NodeOutcome outcome, Step step) {
        recorder.record(
                group.program(),
                recorder.span(
                        recorder.nextNumber(), TransactionRecorder.outcomeOf(outcome), invoked),
                List.of(step),
                true,
                "outside a transaction");
    }

    private void submit(
            TableKey key, Consistency level, Operation operation, Consumer<NodeOutcome> then) {
        port.client()
                .submit(
                        key.table().id(),
                        ShardId.NONE,
                        level,
                        operation,
                        port.requestDeadline(),
                        then);
    }

    /// Empty if the read failed; no bytes if there is no row.
    private static Optional<Bytes> valueOf(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)
                || !(done.result() instanceof Result.Rows found)) return Optional.empty();
        return Optional.of(found.rows().isEmpty() ? Bytes.EMPTY : found.rows().getFirst().value());
    }
}
