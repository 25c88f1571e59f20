package io.capstan.server.transaction;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.server.transaction.TransactionCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tries to produce each anomaly of Martin Kleppmann's Hermitage suite at each isolation level, and
/// compares the result with the table in `docs/use/transactions.md`.
///
/// Row 1 starts as 10 and row 2 as 20. Odd and even rows are in different shards.
@Tag("slow")
class HermitageIT {
    private record Anomaly(String name, String meaning, Predicate<Case> occurs) {}

    private static final List<Anomaly> ANOMALIES =
            List.of(
                    new Anomaly(
                            "G0", "the writes of two transactions interleave", Case::writeCycle),
                    new Anomaly("G1a", "a write that is rolled back is read", Case::abortedRead),
                    new Anomaly("G1b", "an intermediate write is read", Case::intermediateRead),
                    new Anomaly(
                            "G1c", "two transactions read each other's writes", Case::circularFlow),
                    new Anomaly("OTV", "an observed transaction vanishes", Case::observedVanishes),
                    new Anomaly("PMP", "a repeated scan finds a new row", Case::newRowInScan),
                    new Anomaly("P4", "an update is lost", Case::lostUpdate),
                    new Anomaly("G-single", "read skew", Case::readSkew),
                    new Anomaly("G2-item", "write skew", Case::writeSkew),
                    new Anomaly("G2", "write skew through scans", Case::scanSkew));

    @Test
    void theDocumentedTableShowsWhatEachLevelPrevents(@TempDir Path folder) throws IOException {
        StringBuilder table = new StringBuilder();
        try (TransactionCluster cluster = new TransactionCluster(folder)) {
            List<Table> tables =
                    List.of(
                            cluster.create("even", Map.of("shards", "1")),
                            cluster.create("odd", Map.of("shards", "1")));
            for (Anomaly anomaly : ANOMALIES) {
                table.append("| ")
                        .append(anomaly.name())
                        .append(" | ")
                        .append(anomaly.meaning())
                        .append(" |");
                for (Isolation level : Isolation.values())
                    table.append(
                            anomaly.occurs().test(new Case(cluster.client, tables, level))
                                    ? " **possible** |"
                                    : " prevented |");
                table.append('\n');
            }
        }
        assertThat(Files.readString(Path.of("../../docs/use/transactions.md"))).contains(table);
    }

    /// Three transactions over fresh rows; each anomaly's method returns whether it occurred.
    private static final class Case {
        private final List<Table> tables;
        private final Transaction t1;
        private final Transaction t2;
        private final Transaction t3;

        Case(CapstanClient client, List<Table> tables, Isolation level) {
            this.tables = tables;
            client.batch()
                    .put(table(1), key(1), utf8("10"))
                    .put(table(2), key(2), utf8("20"))
                    .delete(table(3), key(3))
                    .delete(table(4), key(4))
                    .commit();
            TransactionOptions options = TransactionOptions.DEFAULT.withIsolation(level);
            t1 = client.begin(options);
            t2 = client.begin(options);
            t3 = client.begin(options);
        }

        boolean writeCycle() {
            put(t1, 1, 11);
            put(t2, 1, 12);
            put(t2, 2, 22);
            put(t1, 2, 21);
            CompletableFuture<HybridTime> first = t1.commitAsync().toCompletableFuture();
            commits(t2);
            first.join();
            return get(t3, 2) - get(t3, 1) != 10;
        }

        boolean abortedRead() {
            put(t1, 1, 101);
            int before = get(t2, 1);
            t1.rollback();
            return before == 101 || get(t2, 1) == 101;
        }

        boolean intermediateRead() {
            put(t1, 1, 101);
            int before = get(t2, 1);
            put(t1, 1, 11);
            t1.commit();
            return before == 101 || get(t2, 1) == 101;
        }

        boolean circularFlow() {
            put(t1, 1, 11);
            put(t2, 2, 22);
            return get(t1, 2) == 22 && get(t2, 1) == 11 && commits(t1) && commits(t2);
        }

        boolean observedVanishes() {
            put(t1, 1, 11);
            put(t1, 2, 19);
            put(t2, 1, 12);
            t1.commit();
            int first = get(t3, 1);
            put(t2, 2, 18);
            return first == 11 && get(t3, 2) != 19;
        }

        boolean newRowInScan() {
            int before = count(t1);
            put(t2, 3, 30);
            t2.commit();
            return count(t1) != before && commits(t1);
        }

        boolean lostUpdate() {
            put(t1, 1, get(t1, 1) + 1);
            put(t2, 1, get(t2, 1) + 1);
            t1.commit();
            return commits(t2);
        }

        boolean readSkew() {
            int first = get(t1, 1);
            put(t2, 1, 12);
            put(t2, 2, 18);
            t2.commit();
            return first + get(t1, 2) != 30 && commits(t1);
        }

        boolean writeSkew() {
            put(t1, 1, get(t1, 1) + get(t1, 2));
            put(t2, 2, get(t2, 1) + get(t2, 2));
            t1.commit();
            return commits(t2);
        }

        boolean scanSkew() {
            put(t1, 3, count(t1));
            put(t2, 4, count(t2));
            t1.commit();
            return commits(t2);
        }

        private static boolean commits(Transaction tx) {
            try {
                tx.commit();
                return true;
            } catch (CapstanException e) {
                assertThat(e.code()).contains(ErrorCode.TRANSACTION_CONFLICT);
                return false;
            }
        }

        private int get(Transaction tx, int row) {
            return Integer.parseInt(text(tx.get(table(row), key(row))));
        }

        private int count(Transaction tx) {
            return tables.stream()
                    .mapToInt(table -> tx.scanPrefix(table, Bytes.EMPTY).size())
                    .sum();
        }

        private void put(Transaction tx, int row, int value) {
            tx.put(table(row), key(row), utf8(Integer.toString(value)));
        }

        private Table table(int row) {
            return tables.get(row % 2);
        }

        private static Bytes key(int row) {
            return utf8("row" + row);
        }
    }
}
