package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// One shard in memory, on which tests run programs with the budgets and checks of a real one.
@Internal
public final class RowsInMemory implements RowSource {
    private final ShardPrograms programs;
    private final TreeMap<Bytes, Row> rows = new TreeMap<>();
    private HybridTime time;

    public RowsInMemory(ShardPrograms programs, long startMillis) {
        this.programs = programs;
        time = HybridTime.ofMillis(startMillis);
    }

    /// Runs the call as a command, and returns its output. Throws if the run fails.
    public Bytes command(ProgramCall call) {
        time = new HybridTime(time.value() + 1);
        ProgramRun.Returned run = run(call, ProgramBudget.COMMAND);
        for (Mutation write : run.writes())
            if (write instanceof Mutation.Put put)
                rows.put(
                        put.key(),
                        new Row(
                                put.key(),
                                put.value(),
                                time,
                                Bytes.EMPTY,
                                put.expiry().resolve(time)));
            else rows.remove(write.key());
        return run.output();
    }

    /// Runs the call as a query, and returns its output. Throws if the run fails.
    public Bytes query(ProgramCall call) {
        return run(call, ProgramBudget.QUERY).output();
    }

    /// Lets time pass, and runs the deadlines that are due.
    public void advance(long millis) {
        time = time.plusMillis(millis);
        for (Bytes key : List.copyOf(rows.keySet()))
            if (Deadline.isKey(key)) command(Deadline.firing(key));
    }

    /// All rows; a test may change them.
    public NavigableMap<Bytes, Row> rows() {
        return rows;
    }

    private ProgramRun.Returned run(ProgramCall call, ProgramBudget budget) {
        ShardProgram program = programs.find(call.kind()).orElseThrow();
        return switch (ProgramRun.of(
                program,
                call.arguments(),
                this,
                call.keys(),
                time,
                programs.budgetOf(call, budget))) {
            case ProgramRun.Returned returned -> returned;
            case ProgramRun.Failed failed ->
                    throw new IllegalStateException(failed.refusal(call.kind()).message());
        };
    }

    @Override
    public Optional<Row> get(Bytes key) {
        return Optional.ofNullable(rows.get(key));
    }

    @Override
    public void scan(KeyRange keys, boolean backward, Predicate<Row> visitor) {
        NavigableMap<Bytes, Row> range = rows.tailMap(keys.from(), true);
        if (!keys.until().isEmpty()) range = range.headMap(keys.until(), false);
        for (Row row : (backward ? range.descendingMap() : range).values())
            if (!visitor.test(row)) return;
    }
}
