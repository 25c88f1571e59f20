package io.capstan.node.recovery;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestNode;
import io.capstan.transaction.coordinator.VotesMark;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveredVotesTest {
    private final DamagedCluster cluster = new DamagedCluster(3);

    @Test
    void aCommitSurvivesOfWhichOnlyTheVotesAreLeft() {
        TableId table = cluster.create("t", "partitioning=range");
        cluster.split(table, "m");
        cluster.put(table, "old", "a", "z");
        TestNode coordinator = cluster.world.node("n3");
        cluster.client.send(
                coordinator,
                cluster.client.request(table, Consistency.LINEARIZABLE, _ -> commit(table)));
        cluster.world.runUntil(
                "it has all votes",
                () -> coordinator.marks.contains(VotesMark.COMMITTED_IN_ONE_ROUND));
        cluster.killAllAtOnce();

        assertThat(cluster.recover("n1").undecided()).isOne();
        assertThat(cluster.get(table, "a", "z")).containsOnly("new");
    }

    private CommitRequest commit(TableId table) {
        List<Mutation> writes =
                List.of(
                        new Mutation.Put(utf8("a"), utf8("new")),
                        new Mutation.Put(utf8("z"), utf8("new")));
        var part =
                new CommitRequest.TablePart(table, new ReadWriteSet(List.of(), List.of(), writes));
        Attempt attempt = Attempt.first(new TransactionId(cluster.world.wallMillis(), 1));
        return new CommitRequest(attempt, 0, true, List.of(part), List.of(), HybridTime.ZERO, false)
                .with(CommitShortcuts.ALL);
    }
}
