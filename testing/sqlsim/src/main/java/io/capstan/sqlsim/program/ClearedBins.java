package io.capstan.sqlsim.program;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ShardBounds;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Row;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Drops ranges as SQL's cleaner does, and writes into them again as a restore does, but far more
/// often, and in a table whose old versions go within the run.
///
/// A **bin** is a range of keys. Its **label** is a row elsewhere that lists the bin's rows, or
/// says that it is being emptied.
///
/// Law: in every snapshot, a bin that is not being emptied has exactly the rows of its label.
public final class ClearedBins implements Program {
    public static final String TABLE = "bins";

    /// What a campaign must have done at least once.
    public enum Mark implements CoverageMark {
        RANGE_CLEARED,
        CLEARED_BIN_REFILLED,
        READ_BELOW_CLEARED_RANGE
    }

    private static final int BINS = 4;
    private static final int KEYS_PER_BIN = 10;
    private static final String EMPTYING = "emptying ";
    private static final String NO_ROWS = "{}";

    private final SqlRun run;
    private final int[] clearings = new int[BINS];
    private final boolean[] wasSplit = new boolean[BINS];

    public ClearedBins(SqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        return List.of();
    }

    @Override
    public void run(SqlAttempt attempt) {
        SqlProcess process = attempt.connection().process();
        var bin = new Bin(process, run.random().below(BINS));
        switch (run.random().below(8)) {
            case 0, 1, 2 -> bin.fill();
            case 3, 4 -> bin.empty();
            case 5 -> bin.split();
            default -> bin.read(run.random().below(1_500));
        }
    }

    @Override
    public void audit(SqlAudit audit) {
        for (int number = 0; number < BINS; number++) new Bin(audit.process(), number).read(0);
    }

    private final class Bin {
        private final SqlProcess process;
        private final CapstanClient client;
        private final Table table;
        private final int number;
        private final Bytes prefix;
        private final Bytes labelKey;

        Bin(SqlProcess process, int number) {
            this.process = process;
            this.number = number;
            client = process.client();
            table = client.table(TABLE);
            prefix = Bytes.utf8(number + "/");
            labelKey = prefix.prefixEnd(); // the first key that must stay
        }

        Bytes key(int index) {
            return prefix.concat(Bytes.utf8(Integer.toString(index)));
        }

        void split() {
            wasSplit[number] = true;
            new ShardBounds(client).splitAt(table.id(), key(KEYS_PER_BIN / 2));
        }

        /// Every other bin is split before it is cleared, and then refilled only in its upper half.
        /// So one shard drops its range as a whole, right beside the new rows of its sibling.
        private boolean isLopsided() {
            return number % 2 == 1;
        }

        private Bytes keyToFill() {
            int first = isLopsided() && clearings[number] > 0 ? KEYS_PER_BIN / 2 : 0;
            return key(first + run.random().below(KEYS_PER_BIN - first));
        }

        private String label(Transaction open) {
            return open.get(table, labelKey).map(row -> row.value().utf8()).orElse(NO_ROWS);
        }

        void fill() {
            boolean isFilled =
                    client.transact(
                            TransactionOptions.DEFAULT,
                            open -> {
                                String label = label(open);
                                if (label.startsWith(EMPTYING)) return false;
                                check(label, open);
                                for (long left = run.random().between(1, 6); left > 0; left--)
                                    open.put(
                                            table, keyToFill(), Bytes.utf8("v" + run.nextNumber()));
                                open.put(
                                        table,
                                        labelKey,
                                        Bytes.utf8(describe(open.scanPrefix(table, prefix))));
                                return true;
                            });
            if (!isFilled) empty();
            else if (clearings[number] > 0) run.mark(Mark.CLEARED_BIN_REFILLED);
        }

        /// Any number of sessions may do it at once, and any may stop halfway.
        void empty() {
            client.requireActive(Feature.CLEARED_RANGES, "clearing a range");
            if (isLopsided() && !wasSplit[number]) split();
            String claim =
                    client.transact(
                            TransactionOptions.DEFAULT,
                            open -> {
                                String label = label(open);
                                if (label.startsWith(EMPTYING)) return label;
                                check(label, open);
                                open.put(table, labelKey, Bytes.utf8(EMPTYING + run.nextNumber()));
                                return label(open);
                            });
            for (List<Row> left = rowsLeft(claim); !left.isEmpty(); ) {
                Bytes first = left.getFirst().key();
                boolean isHeld =
                        client.transact(
                                TransactionOptions.DEFAULT,
                                open -> {
                                    Savepoint before = open.savepoint();
                                    open.delete(table, first);
                                    open.clearUntil(labelKey);
                                    if (label(open).equals(claim)) return true;
                                    open.rollbackTo(before);
                                    return false;
                                });
                if (!isHeld) return;
                int rowsBefore = left.size();
                left = rowsLeft(claim);
                if (left.size() >= rowsBefore - 1) continue;
                clearings[number]++;
                run.mark(Mark.RANGE_CLEARED);
            }
        }

        /// If there are none, the bin gets its label back.
        private List<Row> rowsLeft(String claim) {
            return client.transact(
                    TransactionOptions.DEFAULT,
                    open -> {
                        if (!label(open).equals(claim)) return List.of();
                        List<Row> rows = open.scanPrefix(table, prefix);
                        if (rows.isEmpty()) open.put(table, labelKey, Bytes.utf8(NO_ROWS));
                        return rows;
                    });
        }

        /// Followers answer the stale snapshots.
        void read(int pauseMillis) {
            TransactionOptions options = TransactionOptions.READ_ONLY;
            try (Transaction open =
                    client.begin(
                            run.random().nextBoolean()
                                    ? options
                                    : options.withStaleness(Duration.ofSeconds(1)))) {
                String label = label(open);
                if (label.startsWith(EMPTYING)) return;
                int before = clearings[number];
                process.sleep(pauseMillis);
                check(label, open);
                if (clearings[number] > before) run.mark(Mark.READ_BELOW_CLEARED_RANGE);
            }
        }

        private void check(String label, Transaction open) {
            String scanned = describe(open.scanPrefix(table, prefix));
            String lookedUp =
                    describe(
                            open.getAll(
                                            table,
                                            IntStream.range(0, KEYS_PER_BIN)
                                                    .mapToObj(this::key)
                                                    .toList())
                                    .values());
            if (!scanned.equals(label) || !lookedUp.equals(label))
                run.report(
                        ViolationCollector.LOST_WRITE,
                        "bin "
                                + number
                                + " should have "
                                + label
                                + ", but a scan finds "
                                + scanned
                                + ", and lookups "
                                + lookedUp);
        }
    }

    private static String describe(Collection<Row> rows) {
        Map<String, String> values = new TreeMap<>();
        rows.forEach(row -> values.put(row.key().utf8(), row.value().utf8()));
        return values.toString();
    }
}
