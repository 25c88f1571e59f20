package io.capstan.node.host;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestClient;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Requests that began, or were meant for, one shard which has since been split at `m`.
class DividedRequestsTest {
    private final BoundsCluster cluster = new BoundsCluster();

    @Test
    void aPageThatWasReadBeforeTheSplitStillCommits() {
        Outcome.Done scan = scanAll();
        cluster.run(cluster.splitAt("m"));
        assertThat(commitAfter(scan)).isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void aNewRowBeyondTheSplitConflictsWithThePage() {
        Outcome.Done scan = scanAll();
        cluster.run(cluster.splitAt("m"));
        cluster.put("y", "phantom");
        assertThat(commitAfter(scan).toString())
                .contains(ErrorCode.TRANSACTION_CONFLICT.toString());
    }

    @Test
    void aBatchTakesEffectOnceWhetherItsKeysLieInOneShardOrInTwo() {
        cluster.run(cluster.splitAt("m"));
        Request batch = cluster.client.putBoth(cluster.table, "a", "x");
        assertThat(ask(batch).result()).isEqualTo(Result.WRITTEN);
        assertThat(cluster.client.get(cluster.node(), cluster.table, "x")).isEmpty();
        TestClient other = cluster.world.client();
        other.put(cluster.node(), cluster.table, "x", "later");

        assertThat(ask(batch).result()).isEqualTo(Result.WRITTEN);
        cluster.run(cluster.mergeFirstTwo());
        assertThat(ask(batch).result()).isEqualTo(Result.WRITTEN);

        assertThat(other.get(cluster.node(), cluster.table, "x")).isEqualTo("later");
    }

    private Outcome.Done scanAll() {
        RowsToRead all = new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, 100);
        return ask(
                cluster.request(
                        cluster.table,
                        new TransactionQuery.Read(
                                all, ReadTime.atLeast(HybridTime.ZERO), Optional.empty())));
    }

    private Result commitAfter(Outcome.Done scan) {
        PageRead page = ((TransactionResult.RowsRead) scan.result()).page().orElseThrow();
        ReadWriteSet rows =
                new ReadWriteSet(List.of(), List.of(page), List.of(new Mutation.Delete(utf8("a"))));
        CommitRequest commit =
                new CommitRequest(
                        Attempt.first(new TransactionId(scan.stamp().millis(), 1)),
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(cluster.table, rows)),
                        List.of(),
                        scan.stamp(),
                        false);
        return ask(cluster.request(cluster.table, commit)).result();
    }

    private Outcome.Done ask(Request request) {
        return (Outcome.Done) cluster.client.ask(cluster.node(), request);
    }
}
