package io.capstan.sqlsim.program;

import io.capstan.core.Bytes;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Commits one [MixedTransaction] after another, each with a table, a publication and a slot of its
/// own, and reads the slot as a role that owns nothing.
///
/// Laws
/// 1. The commit is refused, or the stream brings exactly the writes that were published when they
///    were made.
/// 2. An update or deletion has the whole replica identity with which it was made.
/// 3. The reader gets no dropped column that it could never select, and is refused only for one.
final class MixedCommits {
    static final List<String> SCHEMA =
            List.of(
                    "DO $$ BEGIN CREATE ROLE "
                            + MixedTransaction.READER
                            + " REPLICATION; EXCEPTION WHEN duplicate_object THEN END $$",
                    "GRANT USAGE ON SCHEMA public TO " + MixedTransaction.READER);

    private final SqlRun run;
    private final boolean hasOperator;
    private boolean isBusy;

    MixedCommits(SqlRun run, boolean hasOperator) {
        this.run = run;
        this.hasOperator = hasOperator;
    }

    boolean isBusy() {
        return isBusy;
    }

    void run(SqlAttempt attempt) {
        isBusy = true;
        attempt.onOutcome(_ -> isBusy = false);
        // A slot can be lost, and one of an earlier attempt can be in use, or vanish late.
        if (!run.hasNoFaults() || hasOperator)
            attempt.allow(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE);
        attempt.allow(SqlState.OBJECT_IN_USE);
        attempt.allow(SqlState.UNDEFINED_OBJECT);
        MixedTransaction transaction = prepare(attempt);
        String slot = "trial" + run.nextNumber();
        attempt.execute("SELECT FROM pg_create_logical_replication_slot($1, 'pgoutput')", slot);
        if (!commits(attempt, transaction)) return;
        attempt.execute("GRANT SELECT ON trial TO " + MixedTransaction.READER);
        check(transaction, read(attempt, transaction, slot));
    }

    private static MixedTransaction prepare(SqlAttempt attempt) {
        attempt.execute(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name ^@ 'trial'");
        var transaction = new MixedTransaction(attempt);
        attempt.begin();
        attempt.execute("DROP PUBLICATION IF EXISTS trial");
        attempt.execute("DROP TABLE IF EXISTS trial");
        transaction.createTable();
        attempt.execute("COMMIT");
        return transaction;
    }

    private boolean commits(SqlAttempt attempt, MixedTransaction transaction) {
        attempt.begin();
        transaction.run();
        try {
            attempt.execute("COMMIT");
            return true;
        } catch (SqlException failure) {
            if (failure.state() != SqlState.FEATURE_NOT_SUPPORTED) throw failure;
            run.mark(ReplicatedTables.Mark.MIXED_COMMIT_REFUSED);
            return false;
        }
    }

    /// If the reader is refused, the table's owner reads instead.
    private List<Subscriber.Change> read(
            SqlAttempt attempt, MixedTransaction transaction, String slot) {
        attempt.begin();
        attempt.execute("SET LOCAL ROLE " + MixedTransaction.READER);
        try {
            List<Subscriber.Change> changes = peek(attempt, slot);
            if (transaction.hasDroppedTag()
                    && !transaction.wasGranted()
                    && changes.stream().anyMatch(MixedCommits::hasTag))
                report(transaction, "reveals the dropped column", changes);
            return changes;
        } catch (SqlException failure) {
            if (failure.state() != SqlState.INSUFFICIENT_PRIVILEGE || !transaction.hasDroppedTag())
                throw failure;
            attempt.execute("ROLLBACK");
            run.mark(ReplicatedTables.Mark.DROPPED_COLUMN_REFUSED);
            return peek(attempt, slot);
        }
    }

    private static List<Subscriber.Change> peek(SqlAttempt attempt, String slot) {
        var decoder = new Subscriber.Decoder();
        return attempt
                .execute(
                        "SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('"
                                + slot
                                + "', NULL, NULL, 'proto_version', '1', 'publication_names', 'trial')")
                .rows()
                .stream()
                .map(row -> Bytes.wrap(HexFormat.of().parseHex(row.getFirst())))
                .flatMap(message -> decoder.decode(0, message).stream())
                .toList();
    }

    private void check(MixedTransaction transaction, List<Subscriber.Change> changes) {
        SortedMap<Long, String> rows = new TreeMap<>(transaction.rowsBefore);
        for (Subscriber.Change change : changes) {
            switch (change.kind()) {
                case 'T' -> rows.clear();
                case 'I' -> rows.put(change.id(), change.value());
                case 'U' -> rows.replace(change.id(), change.value());
                default -> rows.remove(change.id());
            }
            if (change.kind() != 'I'
                    && transaction.identifiedByTag.contains(change.id())
                    && !hasTag(change))
                report(transaction, "lacks a column of the replica identity", changes);
        }
        if (!rows.equals(transaction.expected))
            report(transaction, "gives " + rows + " instead of " + transaction.expected, changes);
        if (!changes.isEmpty()) run.mark(ReplicatedTables.Mark.MIXED_COMMIT_REPLICATED);
    }

    private static boolean hasTag(Subscriber.Change change) {
        return !change.tags().isEmpty();
    }

    private void report(
            MixedTransaction transaction, String fault, List<Subscriber.Change> changes) {
        run.report(
                ViolationCollector.FEED,
                "after "
                        + String.join("; ", transaction.statements)
                        + " the stream "
                        + fault
                        + ": "
                        + changes);
    }
}
