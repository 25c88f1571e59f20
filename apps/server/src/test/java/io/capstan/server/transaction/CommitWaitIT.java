package io.capstan.server.transaction;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.server.transaction.TransactionCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tables with `commit_wait=on` through the public client, on real nodes.
@Tag("slow")
class CommitWaitIT {
    private static final Bytes KEY = utf8("k");
    private static final Bytes OTHER = utf8("other");
    private static final Bytes VALUE = utf8("v");
    private static final long CLOCK_ERROR_MILLIS = 250;

    private static TransactionCluster cluster;
    private static CapstanClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TransactionCluster(folder);
        client = cluster.client;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Table create(String name, String commitWait) {
        return cluster.create(name, Map.of("shards", "1", "commit_wait", commitWait));
    }

    @Test
    void theOptionIsListedAndGoesWithItsTable() {
        Table table = create("listed", "on");
        assertThat(table.policy().commitWait()).isTrue();
        assertThat(client.tables()).contains(table.entry());
        client.dropTable("listed");
        assertThat(create("listed", "off").policy().commitWait()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"put", "batch"})
    void aTimestampLiesWithinItsRequestOnEveryCorrectClock(String kind) {
        Table table = create(kind, "on");
        table.put(OTHER, VALUE);
        long start = System.currentTimeMillis();
        HybridTime stamp =
                kind.equals("put")
                        ? table.withReceipts().put(KEY, VALUE).value().stamp()
                        : client.batch().put(table, KEY, VALUE).commit();
        assertThat(stamp.millis())
                .isBetween(
                        start + CLOCK_ERROR_MILLIS,
                        System.currentTimeMillis() - CLOCK_ERROR_MILLIS);
    }

    @Test
    void anEarlierSnapshotMovesForwardUnlessItsRowsHaveChanged() {
        Table plain = create("plain", "off");
        Table waiting = create("waiting", "on");
        Transaction moving = client.begin();
        Transaction outdated = client.begin();
        assertThat(moving.get(plain, KEY)).isEmpty();
        assertThat(outdated.get(plain, OTHER)).isEmpty();
        plain.put(OTHER, VALUE);
        waiting.put(KEY, VALUE);
        assertThat(moving.get(waiting, KEY)).isPresent();
        moving.commit();
        assertRefused(ErrorCode.TRANSACTION_CONFLICT, () -> outdated.get(waiting, KEY));
    }
}
