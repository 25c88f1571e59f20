package io.capstan.gatewaysim.cql;

import io.capstan.cql.store.Level;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Logged batches that insert their number into several partitions. They also add a note to a row
/// beside one of the numbers. If the run has shrunk the limit of rows, the notes fill them, and
/// some batches are too large.
///
/// Law: in the end a batch is in all of them or in none; in all if it was acknowledged, and in none
/// if it was refused.
final class LoggedBatches implements Program {
    private static final int PARTITIONS = 5;

    static final String NOTES = "notes";

    /// Three notes fill a row, and six stay within its margin for promised writes.
    private static final int NOTES_PER_ROW = 6;

    private static final int MAX_NOTE_BYTES = 4096;

    private final CqlRun run;
    private final List<Attempt> batches = new ArrayList<>();

    LoggedBatches(CqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS k.parts (p int, n int, notes map<int, text>, PRIMARY KEY (p, n))");
    }

    @Override
    public void step(Runnable then) {
        StringBuilder text = new StringBuilder("BEGIN BATCH ");
        for (int p = 0; p < PARTITIONS; p++)
            text.append("INSERT INTO k.parts (p, n) VALUES (")
                    .append(p)
                    .append(", ")
                    .append(batches.size())
                    .append("); ");
        int noteBytes =
                Math.min(MAX_NOTE_BYTES, run.maxRowBytes() / 4 - 64)
                        * (run.random().chance(0.1) ? 3 : 1);
        text.append(
                String.format(
                        Locale.ROOT,
                        "UPDATE k.parts SET %s[%d] = '%s' WHERE p = 0 AND n = %d; ",
                        NOTES,
                        batches.size(),
                        "x".repeat(noteBytes),
                        -1 - batches.size() / NOTES_PER_ROW));
        batches.add(new Attempt(run, Level.QUORUM, text + "APPLY BATCH", _ -> then.run()));
    }

    @Override
    public void audit(boolean isLastTry, Consumer<Boolean> then) {
        run.execute(
                Level.QUORUM,
                "SELECT n FROM k.parts WHERE n >= 0 ALLOW FILTERING",
                answer -> {
                    String broken = answer instanceof Answer.Rows found ? brokenBatch(found) : null;
                    if (broken != null && isLastTry)
                        run.report(ViolationCollector.LOST_WRITE, broken);
                    then.accept(answer instanceof Answer.Rows && broken == null);
                });
    }

    private @Nullable String brokenBatch(Answer.Rows found) {
        int[] parts = new int[batches.size()];
        for (List<@Nullable Long> row : found.rows())
            parts[Objects.requireNonNull(row.getFirst()).intValue()]++;
        for (int i = 0; i < parts.length; i++) {
            Attempt batch = batches.get(i);
            boolean isValid =
                    parts[i] == 0
                            ? !batch.isOwedAt(run.now())
                            : parts[i] == PARTITIONS && !batch.isRefused();
            if (parts[i] == PARTITIONS && !batch.isOwedAt(run.now()))
                run.mark(CqlPlan.Mark.UNKNOWN_BATCH_COMPLETED);
            if (!isValid) return parts[i] + " of " + PARTITIONS + " partitions have " + batch;
        }
        return null;
    }
}
