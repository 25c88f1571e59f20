package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult.Aborted;
import io.capstan.core.request.TransactionResult.Blocked;
import io.capstan.core.request.TransactionResult.Committed;
import io.capstan.core.request.TransactionResult.Voted;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The voters are the two halves of a table that is split at `m`.
class ThreePhaseVoterTest {
    private static final RequestTag TAG = ShardFixtures.tag(1, 1, 1, Long.MAX_VALUE);
    private static final Attempt ATTEMPT = Attempt.first(new TransactionId(1_000, 7));
    private static final Aborted REASON = new Aborted(ErrorCode.COMMIT_INTERRUPTED, "too slow");
    private static final CommitBallot SECOND = CommitBallot.FIRST.next(5);
    private static final Optional<HybridTime> TIME = Optional.of(HybridTime.ofMillis(2_000));

    private final SplittingCluster cluster = new SplittingCluster(Partitioning.RANGE);
    private final ShardId left;
    private final ShardId right;

    ThreePhaseVoterTest() {
        cluster.split("m");
        left = cluster.leaderOf("a").shard();
        right = cluster.leaderOf("z").shard();
    }

    @Test
    void aRepeatedRequestGetsTheTimeOfTheFirstVote() {
        Result first = vote("a", left, right);
        cluster.millis += 10;
        assertThat(vote("a", left, right)).isInstanceOf(Voted.class).isEqualTo(first);
    }

    @Test
    void aVoterFollowsNoEarlierBallotAlsoAfterARestart() {
        vote("a", left, right);
        Result elected = elect("a", left);
        cluster.restart();
        assertThat(preCommit()).isEqualTo(elected);
    }

    @Test
    void aSnapshotHasTheVote() {
        vote("a", left, right);
        Voted preCommitted = (Voted) preCommit();
        cluster.write();
        LaggingNode node = new LaggingNode(cluster, Partitioning.RANGE);
        node.requestSnapshot(cluster.leaderOf("a"), 1 << 20);
        node.installChunks();
        node.endTurn();
        assertThat(node.replicas.firstEntry().getValue().transactions().votes().of(ATTEMPT))
                .contains(preCommitted.vote());
    }

    @Test
    void aVoteAfterAnElectionIsNo() {
        elect("z", right);
        assertThat(vote("z", left, right)).isEqualTo(REASON);
    }

    @Test
    void aVoterNeitherAbortsAloneNorVotesAmongOthers() {
        vote("a", left, right);
        Command abortAll =
                new TransactionCommand.Abort(TAG, Attempt.all(ATTEMPT.transaction()), REASON);
        assertThat(cluster.result("a", abortAll)).isEqualTo(new Blocked(ATTEMPT));
        assertThat(vote("a", left, new ShardId(99))).isEqualTo(new Blocked(ATTEMPT));
    }

    @Test
    void aMergedShardHasOneVote() {
        vote("a", left, right);
        cluster.merge("m");
        assertThat(elect("a", left)).isInstanceOf(Voted.class);
        assertThat(elect("a", right)).isInstanceOf(Aborted.class);
    }

    @Test
    void anAbortThatAMergeBringsAlongDoesNotUndoTheVote() {
        Result voted = vote("a", left, new ShardId(99));
        cluster.result("z", new TransactionCommand.Abort(TAG, ATTEMPT, REASON));
        cluster.merge("m");
        assertThat(vote("a", left, new ShardId(99))).isEqualTo(voted);
    }

    @Test
    void aCommitIsKnownAfterAMergeAndBeyondTheRetentionOfOutcomes() {
        vote("a", left, right);
        vote("z", left, right);
        cluster.result("z", new TransactionCommand.Finish(TAG, ATTEMPT, TIME));
        cluster.merge("m");
        cluster.millis += 2 * TransactionLimits.OUTCOME_RETENTION.toMillis();
        assertThat(elect("a", right)).isEqualTo(new Committed(TIME.orElseThrow(), List.of()));
    }

    private Result vote(String key, ShardId... voters) {
        var rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Put(utf8(key), utf8("v"))));
        var asked = new TransactionCommand.VoteRequest(List.of(voters), HybridTime.ZERO);
        ShardId shard = cluster.leaderOf(key).shard();
        return cluster.result(
                key,
                new TransactionCommand.Prepare(
                        TAG, ATTEMPT, 0, shard, rows, Optional.empty(), Optional.of(asked)));
    }

    private Result elect(String key, ShardId asked) {
        return cluster.result(key, new TransactionCommand.Elect(TAG, voter(asked), SECOND, REASON));
    }

    private Result preCommit() {
        return cluster.result(
                "a", new TransactionCommand.PreDecide(TAG, voter(left), CommitBallot.FIRST, TIME));
    }

    private TransactionCommand.Voter voter(ShardId shard) {
        return new TransactionCommand.Voter(ATTEMPT, List.of(left, right), shard);
    }
}
