package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.RowSource;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps any read of a shard's rows from waiting for the disk. The loop first tries it [#inMemory].
/// If that fails, a reader thread makes the same read on a snapshot, only so that the store has the
/// data in memory. Then the loop reads again, and waits if it still must. So no result depends on
/// what was cached.
public final class ColdReads {
    /// An entry that would read more waits for the rest while it is applied.
    private static final int MAX_KEYS_OF_ENTRY = 1_024;

    private static final int BYTES_PER_ROW = 512;

    /// An eighth of a command's budget, so that the loop does not run a long program twice.
    private static final ProgramBudget TRIAL = new ProgramBudget(1 << 15, 8 << 20, true);

    /// A read without effects. It returns its cost in rows.
    public interface Read {
        long from(ShardRows rows);

        /// As much of it as the loop tries. If that is in memory, the rest probably is too.
        default long beginningFrom(ShardRows rows) {
            return from(rows);
        }
    }

    private final ShardRows rows;
    private final SwitchedStore store;
    private final ShardDescriptor descriptor;

    ColdReads(ShardRows rows, SwitchedStore store, ShardDescriptor descriptor) {
        this.rows = rows;
        this.store = store;
        this.descriptor = descriptor;
    }

    /// False if reads never wait, or cannot be broken off.
    public boolean arePossible() {
        return store.inMemory().isPresent() && !rows.hasStagedCommits();
    }

    /// Empty if the read would have to wait. It may end anywhere, so it must have no effects.
    public <T> Optional<T> inMemory(Supplier<T> read) {
        if (!arePossible()) return Optional.of(read.get());
        try {
            return Optional.of(store.reading(store.inMemory().orElseThrow(), read));
        } catch (KvStore.NotInMemory _) {
            return Optional.empty();
        }
    }

    /// The job must be run. It passes `read` a copy of the rows, and ignores its failures.
    public Readers.Job fetch(Function<ShardRows, ?> read) {
        StateLayout layout = rows.layout();
        ConflictRule rule = rows.mergesConcurrentWrites() ? rows.merged().conflictRule() : null;
        var ofReader = new SwitchedStore(store);
        return StoreJob.on(
                store.snapshot(),
                snapshot ->
                        ofReader.reading(
                                snapshot,
                                () -> {
                                    var copy =
                                            new ShardRows(
                                                    ofReader, layout, descriptor, new RowCache(0));
                                    if (rule != null) copy.useConflictRule(rule);
                                    return read.apply(copy);
                                }));
    }

    public Readers.Job fetch(Query.Scan scan) {
        var machine = new KvStateMachine(descriptor.partitioning(), descriptor.range());
        return fetch(copy -> machine.read(scan, copy.newest(HybridTime.ZERO)));
    }

    /// For a target that [TransactionReader#walksOver].
    public Readers.Job fetch(RowsToRead target, HybridTime time) {
        return fetch(copy ->
                target instanceof RowsToRead.Page page
                        ? copy.readerAt(time).scan(page, descriptor.range().until())
                        : readKeys(copy.readerAt(time), ((RowsToRead.Keys) target).keys()));
    }

    private static long readKeys(TransactionReader reader, List<Bytes> keys) {
        long bytes = 0;
        try (TransactionReader.RowGetter getter = reader.getter(keys.size())) {
            for (int i = 0; i < keys.size() && bytes < Query.MAX_BYTES; i++)
                bytes += getter.get(keys.get(i)).map(row -> row.value().length()).orElse(0);
        }
        return bytes;
    }

    /// About what applying the command reads, besides a few keys that it checks; null for nothing.
    public @Nullable Read of(Command command, HybridTime stamp, ShardPrograms known) {
        if (KeyRangeCheck.refusal(descriptor, command).isPresent()) return null;
        return switch (command) {
            case Command.Merge merge -> any -> readRows(any, merge);
            case Command.Program program ->
                    known.find(program.call().kind())
                            .filter(_ -> !known.isLong(program.call()))
                            .map(found -> runOf(found, program.call(), stamp, known))
                            .orElse(null);
            case TransactionCommand step
                    when !step.rows().pageReads().isEmpty()
                            || step.rows().keyReads().size() >= TransactionReader.MIN_WALKED_KEYS ->
                    any -> check(any, step.rows());
            case TransactionCommand _, Command.ConditionalWrite _, Command.EvaluatedWrite _ -> null;
        };
    }

    private static long readRows(ShardRows any, Command.Merge merge) {
        return any.weights(
                        merge.rows().stream()
                                .limit(MAX_KEYS_OF_ENTRY)
                                .map(VersionedRow::key)
                                .toList())
                .weights()
                .size();
    }

    private static long check(ShardRows any, ReadWriteSet read) {
        any.readerAt(HybridTime.MAX).firstChange(read.keyReads(), read.pageReads());
        return read.keyReads().size()
                + read.pageReads().stream().mapToLong(PageRead::examinedRows).sum();
    }

    private Read runOf(
            ShardProgram program, ProgramCall call, HybridTime stamp, ShardPrograms known) {
        KeyRange keys = KeyRangeCheck.overlap(descriptor.range(), call.keys()).orElseThrow();
        return new Read() {
            @Override
            public long from(ShardRows any) {
                return within(ProgramBudget.COMMAND, any.programRows(stamp));
            }

            @Override
            public long beginningFrom(ShardRows any) {
                try {
                    return within(
                            TRIAL,
                            any.programRows(stamp).passingAtMost(NewestRows.MAX_DELETED_ON_LOOP));
                } catch (NewestRows.TooManyDeleted _) {
                    return NewestRows.MAX_DELETED_ON_LOOP;
                }
            }

            private long within(ProgramBudget full, RowSource source) {
                ProgramBudget budget = known.limits().scaled(full);
                var run = ProgramRun.of(program, call.arguments(), source, keys, stamp, budget);
                return run.costBytes() / BYTES_PER_ROW;
            }
        };
    }
}
