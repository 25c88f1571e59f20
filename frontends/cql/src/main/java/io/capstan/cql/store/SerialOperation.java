package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.kernel.memory.MemoryAccount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One conditional write or serial read of a partition. Its [Register], a row with a Paxos of its
/// own, orders them:
///
/// 1. Read the register. If it has a write that may be incomplete, bring that to a majority.
/// 2. Read the rows from a majority, and decide.
/// 3. To write, replace the register by the write, if it is unchanged. Otherwise only read it
///    again. If another write has come in between, begin anew.
/// 4. Bring the write to a majority.
///
/// Invariant: a majority has each write before the next one is chosen, and a later write has later
/// timestamps. So the rows that step 3 confirms are the result of all chosen writes.
final class SerialOperation {
    private static final int MAX_PAUSE_DOUBLINGS = 5;

    /// With so many bytes of rows, the round of a serial read ends, and a conditional write is
    /// refused.
    static final int MAX_READ_BYTES = 16 << 20;

    /// Gets the rows, and the timestamp for a write.
    @FunctionalInterface
    interface Decider {
        /// Nothing for a read, or for a condition that does not hold.
        List<RowWrite> decide(LiveRow statics, List<LiveRow> rows, long timestamp);
    }

    /// The levels of the rounds on the register and of the write, and what a timeout calls this.
    record Levels(Level serial, Level commit, StoreOutcome.Step step) {}

    final TableEntry registers;
    final Bytes key;
    private final TableRequests requests;
    private final RowQuery.Partition query;
    private final int maxRows;
    private final Decider decider;
    private final Levels levels;
    final Promise<Nothing> done = new Promise<>();
    private final long deadlineNanos;
    private SerialQueues.Queue queue = new SerialQueues.Queue();

    private int attempts;
    private final MemoryAccount memory;
    private @Nullable StoreOutcome tooMuch;

    SerialOperation(
            TableRequests requests,
            TableEntry registers,
            RowQuery.Partition query,
            int maxRows,
            Decider decider,
            Levels levels) {
        this.requests = requests;
        this.registers = registers;
        this.query = query;
        this.maxRows = maxRows;
        this.decider = decider;
        this.levels = levels;
        memory = requests.node().memory().openAccount();
        key = RowWrite.headOf(query.partitionKey());
        deadlineNanos = requests.deadlineNanos();
        done.always(memory::close);
    }

    /// An operation that `followsAtOnce` on another guesses that the register is still the same.
    void start(SerialQueues.Queue itsQueue, boolean followsAtOnce) {
        queue = itsQueue;

        if (requests.isPast(deadlineNanos)) giveUp();
        else if (followsAtOnce && !queue.completed.equals(Register.NONE)) readRows(queue.completed);
        else readRegister().whenDone(done.guard(this::completePending), this::fail);
    }

    private Promise<Register> readRegister() {
        return requests.read(registers, key, Requests.get(key), levels.serial)
                .map(found -> Register.of(found.rows()));
    }

    private void completePending(Register register) {
        if (register.pending().isEmpty() || register.timestamp() == queue.completed.timestamp()) {
            queue.completed = register;
            readRows(register);
            return;
        }
        new RowWriter(requests)
                .complete(register.pending(), Level.QUORUM)
                .whenDone(
                        done.guard(_ -> {
                            queue.completed = register;
                            readRows(register);
                        }),
                        this::fail);
    }

    private void readRows(Register register) {
        memory.release(memory.heldBytes());
        List<LiveRow> rows = new ArrayList<>();
        LiveRow[] statics = {LiveRow.NONE};
        RowAssembler assembler =
                new RowAssembler(
                        query.table().clustered(),
                        requests.nowSeconds(),
                        (_, itsStatics, row) -> {
                            statics[0] = itsStatics;
                            if (row != null) rows.add(row);
                            return (row == null || hasRoomAfter(row)) && rows.size() < maxRows
                                    ? RowVisitor.Next.ROW
                                    : RowVisitor.Next.STOP;
                        });
        new PartitionRead(requests, query, Level.QUORUM, maxRows, assembler)
                .start()
                .whenDone(
                        done.guard(_ -> {
                            if (tooMuch != null) failWith(tooMuch);
                            else decide(register, statics[0], rows, assembler.newestTimestamp());
                        }),
                        this::fail);
    }

    private boolean hasRoomAfter(LiveRow row) {
        if (!memory.tryTake(row.bytes())) tooMuch = TableRequests.NO_MEMORY;
        boolean isFull = memory.heldBytes() >= MAX_READ_BYTES;
        if (isFull && levels.step == StoreOutcome.Step.CAS)
            tooMuch =
                    new StoreOutcome.Invalid(
                            "The rows of the conditions are larger than "
                                    + MAX_READ_BYTES
                                    + " bytes; use a smaller batch");
        return tooMuch == null && !isFull;
    }

    /// The clock has only milliseconds, so the write also follows the plain writes that it has
    /// seen. It leaves room for the deletion of a collection, one microsecond earlier.
    private void decide(Register register, LiveRow statics, List<LiveRow> rows, long newestSeen) {
        long timestamp =
                Math.max(
                        1000 * requests.node().loop().wallMillis(),
                        Math.max(register.timestamp(), newestSeen) + 2);
        List<RowWrite> writes = decider.decide(statics, rows, timestamp);
        if (writes.isEmpty()) confirm(register);
        else propose(register, new RowWrite.Stored(timestamp, writes));
    }

    private void confirm(Register register) {
        readRegister()
                .whenDone(
                        done.guard(now -> {
                            if (now.timestamp() == register.timestamp())
                                done.complete(Nothing.NOTHING);
                            else beginAnew(now);
                        }),
                        this::fail);
    }

    private void propose(Register register, RowWrite.Stored write) {
        Bytes value = write.encode();
        StoreOutcome refusal =
                value.length() > requests.maxRecordBytes()
                        ? RowWrite.tooLong("Conditional update", value, requests.maxRecordBytes())
                        : RowWrite.refusal(write.writes());
        if (refusal == null)
            refusal = new RowWriter(requests).shortage(write.writes(), levels.commit);
        if (refusal != null) failWith(refusal);
        else
            new RowWriter(requests)
                    .askForRoom(write.writes(), Level.QUORUM)
                    .whenDone(done.guard(_ -> replace(register, write, value)), this::fail);
    }

    private void replace(Register register, RowWrite.Stored write, Bytes value) {
        if (requests.isPast(deadlineNanos)) giveUp();
        else
            requests.submit(
                            registers,
                            key,
                            register.replaceBy(key, value, Expiry.NONE),
                            levels.serial,
                            StoreOutcome.Step.CAS)
                    .whenDone(done.guard(answer -> proposed(register, write, answer)), this::fail);
    }

    private void proposed(Register before, RowWrite.Stored write, Outcome.Done answer) {
        if (!(answer.result() instanceof Result.ConditionFailed failed)) {
            commit(new Register(write.time(), write.writes(), answer.stamp()));
            return;
        }
        Register now = Register.of(failed.actual());
        if (now.timestamp() == before.timestamp()) propose(now, write);
        else beginAnew(now);
    }

    private void commit(Register chosen) {
        Level level =
                switch (levels.commit) {
                    case ALL, EACH_QUORUM -> levels.commit;
                    case TWO -> registers.policy().replicas() <= 3 ? Level.TWO : Level.QUORUM;
                    case THREE -> registers.policy().replicas() <= 5 ? Level.THREE : Level.QUORUM;
                    case ANY, ONE, LOCAL_ONE, QUORUM, LOCAL_QUORUM, SERIAL, LOCAL_SERIAL ->
                            Level.QUORUM;
                };
        var writer = new RowWriter(requests);
        StoreFailure.restated(
                        writer.write(
                                writer.promised(chosen.pending()), level, StoreOutcome.Step.SIMPLE),
                        failure ->
                                RowWriter.uncertain(
                                        failure, levels.commit, StoreOutcome.Step.SIMPLE))
                .whenDone(
                        done.guard(_ -> {
                            queue.completed = chosen;
                            done.complete(Nothing.NOTHING);
                        }),
                        done::fail);
    }

    /// After the first time it pauses at random, or gateways could keep overtaking each other.
    private void beginAnew(Register now) {
        if (requests.isPast(deadlineNanos)) {
            giveUp();
        } else if (attempts++ == 0) {
            completePending(now);
        } else {
            long millis =
                    Math.floorMod(
                            requests.node().loop().randomLong(),
                            1L << Math.min(attempts, MAX_PAUSE_DOUBLINGS));
            requests.after(
                    Duration.ofMillis(millis),
                    () -> readRegister().whenDone(done.guard(this::completePending), this::fail));
        }
    }

    private void giveUp() {
        failWith(
                new StoreOutcome.Timeout(
                        levels.serial,
                        0,
                        registers.policy().replicas() / 2 + 1,
                        levels.step,
                        "too many conditional writes compete for the partition"));
    }

    private void fail(RuntimeException why) {
        StoreOutcome failure = why instanceof StoreFailure known ? known.outcome() : null;
        if (failure instanceof StoreOutcome.Timeout)
            failWith(RowWriter.uncertain(failure, levels.serial, levels.step));
        else if (failure instanceof StoreOutcome.Unavailable few)
            failWith(new StoreOutcome.Unavailable(levels.serial, few.required(), few.alive()));
        else done.fail(why);
    }

    private void failWith(StoreOutcome outcome) {
        done.fail(new StoreFailure(outcome));
    }
}
