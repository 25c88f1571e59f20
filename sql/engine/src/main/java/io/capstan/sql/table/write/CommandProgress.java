package io.capstan.sql.table.write;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How far the COPY, index build or validation of one session has come. The session's thread writes
/// it, and any thread calls [#report].
public final class CommandProgress {

    /// The texts are PostgreSQL's.
    public static final String COPY_FROM = "COPY FROM";

    public static final String COPY_TO = "COPY TO";
    public static final String SCANNING = "building index: scanning table";
    public static final String SORTING = "building index: sorting live tuples";
    public static final String LOADING = "building index: loading tuples in tree";
    static final String VALIDATING_INDEX = "index validation: scanning index";
    static final String VALIDATING_TABLE = "index validation: scanning table";

    /// PostgreSQL shows no progress for this.
    static final String VALIDATING_CONSTRAINT = "constraint validation: scanning table";

    /// One moment of a command. An oid or a process id is 0 if there is none.
    ///
    /// @param done the rows or entries of this phase so far, or the transactions that have ended
    /// @param total how many there will be; 0 if that is unknown
    /// @param detail the bytes of a COPY, or the process id that a build waits for
    public record Report(
            String command,
            int tableOid,
            int indexOid,
            String phase,
            long done,
            long total,
            long detail) {

        public boolean isCopy() {
            return command.equals(COPY_FROM) || command.equals(COPY_TO);
        }
    }

    private volatile @Nullable Report phase;
    private volatile long done;
    private volatile long detail;

    /// Shows the command while `work` runs, unless that is a part of one that is shown already.
    public <T> T show(String command, int tableOid, int indexOid, Supplier<T> work) {
        if (phase != null) return work.get();
        set(new Report(command, tableOid, indexOid, "initializing", 0, 0, 0));
        try {
            return work.get();
        } finally {
            phase = null;
        }
    }

    /// Shows the validation of a table's constraints while `work` runs.
    public void showValidation(int tableOid, long rows, Runnable work) {
        var _ =
                show(
                        "ALTER TABLE",
                        tableOid,
                        0,
                        () -> {
                            beginPhase(VALIDATING_CONSTRAINT, rows);
                            work.run();
                            return rows;
                        });
    }

    /// Counts the rows that a scan of the session has examined, if it is that of a validation.
    public void scanned(int rows) {
        Report now = phase;
        if (now != null && now.phase().equals(VALIDATING_CONSTRAINT)) advance(rows);
    }

    public void nameIndex(int tableOid, int indexOid) {
        Report now = phase;
        if (now != null) set(new Report(now.command(), tableOid, indexOid, now.phase(), 0, 0, 0));
    }

    /// A COPY has no phases, and keeps its counts.
    public void beginPhase(String name, long total) {
        Report now = phase;
        if (now != null && !now.isCopy())
            set(new Report(now.command(), now.tableOid(), now.indexOid(), name, 0, total, 0));
    }

    private void set(Report next) {
        update(0, 0);
        phase = next;
    }

    public void update(long doneNow, long detailNow) {
        done = doneNow;
        detail = detailNow;
    }

    /// Counts rows or entries of a build.
    public void advance(long more) {
        Report now = phase;
        if (now != null && !now.isCopy()) update(done + more, 0);
    }

    public @Nullable Report report() {
        Report now = phase;
        if (now == null) return null;
        long total = now.total() == 0 ? 0 : Math.max(now.total(), done);
        return new Report(
                now.command(), now.tableOid(), now.indexOid(), now.phase(), done, total, detail);
    }
}
