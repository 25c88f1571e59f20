package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;

import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.CommitVote;
import java.util.Optional;

/// Encodes the values in the steps and stored records of three-phase commits.
public final class CommitVoteCodecs {
    static final Codec<Optional<HybridTime>> COMMIT_TIME = Codec.optional(TIME);

    static final Codec<CommitBallot> BALLOT =
            Codec.of(
                    (ballot, out) -> out.varint(ballot.round()).i64(ballot.owner()),
                    in -> new CommitBallot(in.varint(), in.i64()));

    static final Codec<TransactionCommand.VoteRequest> VOTE_REQUEST =
            Codec.of(
                    (request, out) -> {
                        ListCodec.write(request.voters(), SHARD, out);
                        TIME.write(request.after(), out);
                    },
                    in ->
                            new TransactionCommand.VoteRequest(
                                    ListCodec.read(in, SHARD), TIME.read(in)));

    static final Codec<TransactionCommand.Voter> VOTER =
            Codec.of(
                    (voter, out) -> {
                        ATTEMPT.write(voter.attempt(), out);
                        ListCodec.write(voter.voters(), SHARD, out);
                        SHARD.write(voter.shard(), out);
                    },
                    in ->
                            new TransactionCommand.Voter(
                                    ATTEMPT.read(in), ListCodec.read(in, SHARD), SHARD.read(in)));

    public static final Codec<CommitVote> VOTE =
            Codec.of(
                    (vote, out) -> {
                        ListCodec.write(vote.voters(), SHARD, out);
                        TIME.write(vote.votedAt(), out);
                        BALLOT.write(vote.lastElected(), out);
                        BALLOT.write(vote.lastAttempt(), out);
                        COMMIT_TIME.write(vote.commitTime(), out);
                    },
                    in ->
                            new CommitVote(
                                    ListCodec.read(in, SHARD),
                                    TIME.read(in),
                                    BALLOT.read(in),
                                    BALLOT.read(in),
                                    COMMIT_TIME.read(in)));

    private CommitVoteCodecs() {}
}
