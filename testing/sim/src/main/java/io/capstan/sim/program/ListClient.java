package io.capstan.sim.program;

import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.client.transaction.LockedRows;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.transaction.SimulatedPort;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A client that appends to lists and reads them: with programs, deadlines and transactions.
final class ListClient {
    private static final long MILLI = 1_000_000;
    private static final int MAX_DELAY_MILLIS = 4_000;
    private static final int MAX_WAIT_MILLIS = 1_500;
    private static final double CRASHES = 0.05;

    private final ExternalWorkload.Run run;
    private final SimClient session;
    private final TableEntry table;
    private final Duration deadline;
    private final Randomness random;

    ListClient(ExternalWorkload.Run run, SimClient session, TableEntry table, Randomness random) {
        this.run = run;
        this.session = session;
        this.table = table;
        this.random = random;
        deadline = Duration.ofMillis(run.config().workload().deadlineMillis());
    }

    void append(ListHistory list, long number, Consumer<NodeOutcome> then) {
        int kind = random.chance(0.25) ? ListPrograms.APPEND_IF_EVEN : ListPrograms.APPEND;
        long before = list.knownLength();
        ProgramCall call =
                ListPrograms.call(
                        kind, list.partition, number, random.below(ListPrograms.VARIANTS));
        write(list, number, call, output -> list.appended(number, output.longAt(0), before), then);
    }

    void appendLater(ListHistory list, long number, Consumer<NodeOutcome> then) {
        ProgramCall call =
                ListPrograms.call(
                        ListPrograms.APPEND_LATER,
                        list.partition,
                        number,
                        random.below(MAX_DELAY_MILLIS));
        write(list, number, call, output -> list.deadlineSet(number, output.longAt(0)), then);
    }

    void cancel(ListHistory list, long number, Consumer<NodeOutcome> then) {
        ProgramCall call = ListPrograms.call(ListPrograms.CANCEL, list.partition, number, 0);
        submit(
                new Command.Program(Requests.UNNUMBERED, call),
                output -> {
                    if (output.longAt(0) == 0) return;
                    list.hadNoEffect(number);
                    run.marks().accept(ProgramsPlan.Mark.DEADLINE_CANCELLED);
                },
                then);
    }

    private void write(
            ListHistory list,
            long number,
            ProgramCall call,
            Consumer<Bytes> onOutput,
            Consumer<NodeOutcome> then) {
        submit(
                new Command.Program(Requests.UNNUMBERED, call),
                onOutput,
                outcome -> {
                    if (outcome instanceof Outcome.Unknown) list.isUnknown(number);
                    if (outcome instanceof Refusal refused) {
                        list.hadNoEffect(number);
                        if (refused.code() == ErrorCode.MALFORMED)
                            run.marks().accept(ProgramsPlan.Mark.PROGRAM_FAILED);
                    }
                    then.accept(outcome);
                });
    }

    void read(ListHistory list, boolean waits, Consumer<NodeOutcome> then) {
        long before = list.knownLength();
        long wanted = waits ? before + 1 : 0;
        ProgramCall call =
                ListPrograms.call(
                        ListPrograms.READ,
                        list.partition,
                        wanted,
                        random.below(ListPrograms.VARIANTS));
        submit(
                new Query.Program(call, waits ? random.below(MAX_WAIT_MILLIS) : 0),
                output -> {
                    list.read(output, wanted, before);
                    if (waits && !output.isEmpty())
                        run.marks().accept(ProgramsPlan.Mark.WAITING_QUERY_WOKEN);
                },
                then);
    }

    private void submit(Operation operation, Consumer<Bytes> onOutput, Consumer<NodeOutcome> then) {
        session.submit(
                table.id(),
                ShardId.NONE,
                Consistency.LINEARIZABLE,
                operation,
                deadline,
                outcome -> {
                    if (outcome instanceof Outcome.Done done
                            && done.result() instanceof Result.ProgramOutput(Bytes output))
                        onOutput.accept(output);
                    then.accept(outcome);
                });
    }

    /// Appends the number to all the lists at once. Some transactions lock first, and some crash.
    void transact(List<ListHistory> lists, long number, Consumer<ClientOperation.Result> then) {
        boolean[] isOver = {false};
        Consumer<ClientOperation.Result> end =
                result -> {
                    if (!isOver[0]) then.accept(result);
                    isOver[0] = true;
                };
        boolean[] hasCrashed = {false};
        TransactionCore core =
                TransactionCore.begin(
                        new SimulatedPort(run.world(), session, deadline, () -> hasCrashed[0]),
                        new TransactionId(session.clusterMillis(), random.nextLong() >>> 1),
                        TransactionOptions.DEFAULT.withDeadline(deadline),
                        random.chance(0.2) ? 1 : TransactionLimits.MAX_PART_ROWS);
        if (random.chance(CRASHES))
            run.world()
                    .scheduler()
                    .at(
                            run.world().now() + random.below(50 * MILLI),
                            () -> {
                                hasCrashed[0] = true;
                                end.accept(ClientOperation.Result.UNKNOWN);
                            });
        List<Runnable> ifCommitted = new ArrayList<>();
        Promise.forEach(lists, list -> appendIn(core, list, number, ifCommitted))
                .then(_ -> core.commit())
                .whenDone(
                        _ -> {
                            ifCommitted.forEach(Runnable::run);
                            run.marks().accept(ProgramsPlan.Mark.TRANSACTION_BESIDE_PROGRAMS);
                            end.accept(ClientOperation.Result.OK);
                        },
                        TransactionFailure.class,
                        failure -> {
                            if (failure.outcome() instanceof Refusal)
                                lists.forEach(list -> list.hadNoEffect(number));
                            core.rollback();
                            end.accept(resultOf(failure.outcome()));
                        });
    }

    private Promise<Promise.Nothing> appendIn(
            TransactionCore core, ListHistory list, long number, List<Runnable> ifCommitted) {
        Bytes key = ListPrograms.lengthKey(list.partition);
        long before = list.knownLength();
        Promise<Map<Bytes, Row>> read =
                random.nextBoolean()
                        ? core.get(table, List.of(key))
                        : core.lock(table, List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT)
                                .map(LockedRows::rows);
        return read.map(rows -> {
            Row length = rows.get(key);
            long position = length == null ? 0 : length.value().longAt(0);
            core.write(
                    table,
                    new Mutation.Put(
                            ListPrograms.elementKey(list.partition, position),
                            Bytes.ofLong(number)));
            core.write(table, new Mutation.Put(key, Bytes.ofLong(position + 1)));
            ifCommitted.add(() -> list.appended(number, position, before));
            return Promise.Nothing.NOTHING;
        });
    }

    static ClientOperation.Result resultOf(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done) return ClientOperation.Result.OK;
        return outcome instanceof Refusal
                ? ClientOperation.Result.REFUSED
                : ClientOperation.Result.UNKNOWN;
    }
}
