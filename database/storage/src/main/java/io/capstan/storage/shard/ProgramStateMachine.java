package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.kernel.program.RowSource;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Runs shard programs on the rows of one replica: for commands when they are applied, and for
/// queries.
///
/// Invariants
/// 1. A command that reads a row which a prepared transaction writes, or writes a row which one has
///    read or writes, has no effect and is proposed again.
/// 2. Every other outcome of a run enters the dedup record, a failure too. So a second copy of the
///    entry neither runs the program twice nor succeeds after the client was told of a refusal.
public final class ProgramStateMachine {
    /// A longer output stays out of the dedup record. There it would push out the results of the
    /// client's other requests, which would then be refused.
    static final int MAX_RECORDED_OUTPUT_BYTES = 160;

    /// What a failure says may differ between replicas, and the record must not.
    private static final String RECORDED_FAILURE =
            "the shard program had no effect: an earlier attempt has failed; send a new request";

    /// A snapshot of a memory table passes about so many rows in the time of a program's step.
    private static final int SNAPSHOT_ROWS_PER_STEP = 8;

    private static final int MANY_WRITES = 8_192;

    /// Ends a run that has met a prepared transaction.
    private static final class Blocked extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Attempt by;

        Blocked(Attempt by) {
            super("a prepared transaction is in the way", null, false, false);
            this.by = by;
        }
    }

    private final ShardStore shard;
    private final DedupRecords dedup;
    private final RecentOutputs recent = new RecentOutputs();
    private final LongEntry longEntry;

    /// The cost of the commands since the last batch, also of those that have failed.
    long pendingCostBytes;

    ProgramStateMachine(ShardStore shard, DedupRecords dedup) {
        this.shard = shard;
        this.dedup = dedup;
        longEntry = new LongEntry(shard);
    }

    public LongEntry longEntry() {
        return longEntry;
    }

    /// Whether a run now has the same result as applying the command next would have.
    boolean mayRunAhead(Command.Program command, ShardPrograms known, HybridTime stamp) {
        return !dedup.isRepeated(command.tag().id())
                && refusal(command.call(), known).isEmpty()
                && shard.transactions().prepared().isEmpty()
                && !shard.appliedStamp().isAfter(stamp);
    }

    ProgramJob commandJob(ProgramCall call, ShardPrograms known, HybridTime stamp) {
        return job(
                find(call, known),
                call.arguments(),
                keysHere(call),
                stamp,
                known.budgetOf(call, ProgramBudget.COMMAND));
    }

    ProgramRun runCommand(ProgramCall call, ShardPrograms known, HybridTime stamp, RowSource rows) {
        return ProgramRun.of(
                find(call, known),
                call.arguments(),
                rows,
                keysHere(call),
                stamp,
                known.budgetOf(call, ProgramBudget.COMMAND));
    }

    NodeOutcome apply(
            long index,
            HybridTime stamp,
            Command.Program command,
            ShardPrograms known,
            RunningDigest history) {
        ProgramCall call = command.call();
        ShardProgram program = find(call, known);
        Optional<Refusal> divided = dividedRefusal(call, program);
        if (divided.isPresent()) return recorded(command, divided.get());
        try {
            ProgramRun run =
                    longEntry
                            .runOf(index)
                            .orElseGet(() -> runCommand(call, known, stamp, unreservedRows(stamp)));
            pendingCostBytes += run.costBytes();
            return switch (run) {
                case ProgramRun.Failed failed -> recorded(command, failed.refusal(call.kind()));
                case ProgramRun.Returned(Bytes output, List<Mutation> writes, _) -> {
                    requireUnreserved(new Command.EvaluatedWrite(command.tag(), writes));
                    if (writes.size() > known.limits().scaled(MANY_WRITES) && known.isLong(call))
                        shard.rows().writeMany(writes, stamp, history);
                    else KvStateMachine.write(writes, shard.rows().writes(stamp, history));
                    yield recorded(command, output, index, stamp);
                }
            };
        } catch (Blocked blocked) {
            return shard.done(new TransactionResult.Blocked(blocked.by), index, stamp);
        }
    }

    /// Skipping the entry would leave this replica different from those that know the program.
    private static ShardProgram find(ProgramCall call, ShardPrograms known) {
        return known.find(call.kind())
                .orElseThrow(() ->
                        Invariant.violation("this node lacks the shard program %s", call.kind()));
    }

    private NodeOutcome recorded(Command.Program command, Refusal refusal) {
        dedup.record(command.tag(), new Refusal(refusal.code(), RECORDED_FAILURE));
        return refusal;
    }

    private NodeOutcome recorded(
            Command.Program command, Bytes output, long index, HybridTime stamp) {
        NodeOutcome outcome = shard.done(new Result.ProgramOutput(output), index, stamp);
        boolean fits = output.length() <= MAX_RECORDED_OUTPUT_BYTES;
        if (!fits) recent.add(command.tag().id(), output, stamp);
        dedup.record(
                command.tag(), fits ? outcome : shard.done(new Result.OutputLost(), index, stamp));
        return outcome;
    }

    /// The recorded answer to a retry, with its long output if this replica still has that.
    NodeOutcome withOutput(Command command, NodeOutcome recorded) {
        if (!(recorded instanceof Outcome.Done done)
                || !(done.result() instanceof Result.OutputLost)) return recorded;
        return recent.find(command.tag().id(), done.stamp())
                .map(output -> done.withResult(new Result.ProgramOutput(output)))
                .orElse(done);
    }

    private KeyRange keysHere(ProgramCall call) {
        return KeyRangeCheck.overlap(shard.descriptor().range(), call.keys()).orElseThrow();
    }

    private Optional<Refusal> dividedRefusal(ProgramCall call, ShardProgram program) {
        if (program.runsOnFirstShard() || keysHere(call).equals(call.keys()))
            return Optional.empty();
        return Refusal.refused(
                ErrorCode.MALFORMED,
                "the keys "
                        + call.keys()
                        + " are in several shards, and a program runs in one;"
                        + " use one partition of a table with partitioning=prefix");
    }

    private void requireUnreserved(Command access) {
        Optional<Attempt> blocker = shard.transactions().blockerOf(access);
        if (blocker.isPresent()) throw new Blocked(blocker.get());
    }

    /// A staged part that is not sealed yet commits later than this entry, so its rows may be read.
    private RowSource unreservedRows(HybridTime stamp) {
        RowSource rows = shard.rows().programRows(stamp);
        PreparedParts prepared = shard.transactions().prepared();
        if (prepared.isEmpty()) return rows;
        return new RowSource() {
            @Override
            public Optional<Row> get(Bytes key) {
                waitFor(prepared.writerOf(List.of(key), HybridTime.MAX));
                return rows.get(key);
            }

            @Override
            public void scan(KeyRange keys, boolean backward, Predicate<Row> visitor) {
                waitFor(prepared.writerIn(keys.from(), keys.until(), HybridTime.MAX));
                rows.scan(keys, backward, visitor);
            }

            private void waitFor(Optional<Attempt> writer) {
                if (writer.isPresent()) throw new Blocked(writer.get());
            }
        };
    }

    // ---- queries ----------------------------------------------------------------------------

    /// Why the replica cannot run this query at present. Ask again after every wait.
    public Optional<NodeOutcome> refusal(ProgramCall call, ShardPrograms known) {
        return shard.refusalOfAll()
                .or(() -> KeyRangeCheck.outside(shard.descriptor(), call.keys().from()))
                .or(() -> dividedRefusal(call, find(call, known)));
    }

    /// The deadline that is stored under this key of the shard.
    public Optional<Deadline> deadline(Bytes key) {
        return shard.rows()
                .programRows(shard.appliedStamp())
                .get(key)
                .flatMap(row -> Deadline.decode(row.value()));
    }

    /// Runs a query at once; empty if it needs more than the host's loop can spare.
    public Optional<ProgramRun> runShort(ProgramCall call, ShardPrograms known, HybridTime now) {
        if (known.isLong(call)) return Optional.empty();
        if (call.kind() == RangePrograms.SIZE)
            return Optional.of(
                    new ProgramRun.Returned(
                            Bytes.ofLong(shard.usedBytes(keysHere(call))), List.of(), 0));
        ProgramBudget budget = known.limits().scaled(shortBudget());
        HybridTime time = HybridTime.max(now, shard.appliedStamp());
        RowSource rows = shard.rows().programRows(time).passingAtMost(budget.steps());
        try {
            return Optional.of(
                            ProgramRun.of(
                                    find(call, known),
                                    call.arguments(),
                                    rows,
                                    keysHere(call),
                                    time,
                                    budget))
                    .filter(run ->
                            !(run instanceof ProgramRun.Failed failed && failed.isOverBudget()));
        } catch (NewestRows.TooManyDeleted _) {
            return Optional.empty();
        }
    }

    /// A snapshot of a memory table passes all its rows on the loop. So a query stays there while
    /// it costs less than that, and at most as much as a command.
    private ProgramBudget shortBudget() {
        ProgramBudget usual = ProgramBudget.SHORT_QUERY;
        long times = shard.rowsOnHeap() / SNAPSHOT_ROWS_PER_STEP / usual.steps();
        return times <= 1
                ? usual
                : new ProgramBudget(
                        Math.min(times * usual.steps(), ProgramBudget.COMMAND.steps()),
                        Math.min(times * usual.bytes(), ProgramBudget.COMMAND.bytes()),
                        false);
    }

    /// A job that runs the query on the present rows. Nothing may be
    /// [pending][ShardStore#hasPending].
    public ProgramJob job(ProgramCall call, ShardPrograms known, HybridTime now) {
        return job(
                find(call, known),
                call.arguments(),
                keysHere(call),
                now,
                known.budgetOf(call, ProgramBudget.QUERY));
    }

    /// The same for a program that no request has named, on keys of this shard.
    public ProgramJob job(ShardProgram program, Bytes arguments, KeyRange keys, HybridTime now) {
        return job(program, arguments, keys, now, ProgramBudget.QUERY);
    }

    private ProgramJob job(
            ShardProgram program,
            Bytes arguments,
            KeyRange keys,
            HybridTime now,
            ProgramBudget budget) {
        Invariant.check(!shard.hasPending(), "%s is read within a batch", shard.shard());
        HybridTime time = HybridTime.max(now, shard.appliedStamp());
        KvStore.Snapshot snapshot = shard.rows().snapshot();
        RowSource rows = shard.rows().programRows(snapshot, time);
        return new ProgramJob(
                snapshot,
                budget.isLifted(),
                () -> ProgramRun.of(program, arguments, rows, keys, time, budget));
    }
}
