package io.capstan.core.wire;

import static io.capstan.core.wire.Codec.optional;
import static io.capstan.core.wire.CommitVoteCodecs.BALLOT;
import static io.capstan.core.wire.CommitVoteCodecs.COMMIT_TIME;
import static io.capstan.core.wire.CommitVoteCodecs.VOTER;
import static io.capstan.core.wire.CommitVoteCodecs.VOTE_REQUEST;
import static io.capstan.core.wire.TransactionCodecs.ABORTED;
import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.ID;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;

import io.capstan.core.Bytes;
import io.capstan.core.field.Fields;
import io.capstan.core.request.TransactionCommand;
import java.util.Optional;

/// Encodes the steps of a commit.
public enum TransactionCommandCodec implements Codec<TransactionCommand> {
    INSTANCE;

    private static final int PREPARE = 1;
    private static final int COMMIT = 2;
    private static final int ABORT = 3;
    private static final int FINISH = 4;
    private static final int COMPLETE = 5;
    private static final int PREPARE_BATCH = 6;
    private static final int COMMIT_BATCH = 7;
    private static final int ELECT = 8;
    private static final int PRE_DECIDE = 9;

    /// A request for a vote, followed by the `Prepare` that carries it.
    private static final int PREPARE_AND_VOTE = 10;

    private static final int STAGE = 11;

    /// The end of a range, followed by the `Commit` that clears it.
    private static final int COMMIT_AND_CLEAR = 12;

    /// Like [#PREPARE_AND_VOTE], in a commit by votes.
    private static final int PREPARE_AND_BIND = 13;

    /// Followed by a `Commit` or `Finish` whose outcome is brief.
    private static final int BRIEF_OUTCOME = 14;

    /// The fields of a step, followed by that step.
    private static final int FIELDS = 15;

    private static final Codec<Optional<Bytes>> FAILED_KEY = optional(BytesCodec.INSTANCE);

    @Override
    public void write(TransactionCommand value, WireWriter out) {
        if (!value.fields().isEmpty()) FieldsCodec.INSTANCE.write(value.fields(), out.u8(FIELDS));
        if (value.briefOutcome()) out.u8(BRIEF_OUTCOME);
        switch (value) {
            case TransactionCommand.Prepare prepare -> {
                prepare.voteRequest()
                        .ifPresent(vote ->
                                VOTE_REQUEST.write(
                                        vote,
                                        out.u8(
                                                vote.isBinding()
                                                        ? PREPARE_AND_BIND
                                                        : PREPARE_AND_VOTE)));
                out.u8(prepare.batch().isEmpty() ? PREPARE : PREPARE_BATCH);
                RequestTagCodec.INSTANCE.write(prepare.tag(), out);
                ATTEMPT.write(prepare.attempt(), out);
                out.varint(prepare.part());
                SHARD.write(prepare.decider(), out);
                TransactionCodecs.writeRows(prepare.rows(), out);
            }
            case TransactionCommand.Commit commit -> {
                commit.clearsUntil().ifPresent(end -> out.u8(COMMIT_AND_CLEAR).bytes(end));
                out.u8(commit.batch().isEmpty() ? COMMIT : COMMIT_BATCH);
                RequestTagCodec.INSTANCE.write(commit.tag(), out);
                ATTEMPT.write(commit.attempt(), out);
                TransactionCodecs.writeRows(commit.rows(), out);
                ListCodec.write(commit.participants(), SHARD, out);
                TIME.write(commit.after(), out);
            }
            case TransactionCommand.Stage stage -> {
                RequestTagCodec.INSTANCE.write(stage.tag(), out.u8(STAGE));
                ATTEMPT.write(stage.attempt(), out);
                SHARD.write(stage.decider(), out);
                TransactionCodecs.writeRows(stage.rows(), out);
                StagingCodecs.STAGING.write(stage.staging(), out);
            }
            case TransactionCommand.Abort abort -> {
                out.u8(ABORT);
                RequestTagCodec.INSTANCE.write(abort.tag(), out);
                ATTEMPT.write(abort.attempt(), out);
                ABORTED.write(abort.reason(), out);
            }
            case TransactionCommand.Finish finish -> {
                out.u8(FINISH);
                RequestTagCodec.INSTANCE.write(finish.tag(), out);
                ATTEMPT.write(finish.attempt(), out);
                COMMIT_TIME.write(finish.commitTime(), out);
            }
            case TransactionCommand.Complete complete -> {
                out.u8(COMPLETE);
                RequestTagCodec.INSTANCE.write(complete.tag(), out);
                ListCodec.write(complete.transactions(), ID, out);
            }
            case TransactionCommand.Elect elect -> {
                RequestTagCodec.INSTANCE.write(elect.tag(), out.u8(ELECT));
                VOTER.write(elect.voter(), out);
                BALLOT.write(elect.ballot(), out);
                ABORTED.write(elect.reason(), out);
            }
            case TransactionCommand.PreDecide preDecide -> {
                RequestTagCodec.INSTANCE.write(preDecide.tag(), out.u8(PRE_DECIDE));
                VOTER.write(preDecide.voter(), out);
                BALLOT.write(preDecide.ballot(), out);
                COMMIT_TIME.write(preDecide.commitTime(), out);
            }
        }
        value.batch().ifPresent(batch -> writeBatch(batch, out));
    }

    private static void writeBatch(TransactionCommand.Batch batch, WireWriter out) {
        RequestTagCodec.INSTANCE.write(batch.tag(), out);
        FAILED_KEY.write(batch.failedKey(), out);
    }

    private static TransactionCommand readPrepare(
            Optional<TransactionCommand.VoteRequest> voteRequest,
            int kind,
            Fields fields,
            WireReader in) {
        if (kind != PREPARE && kind != PREPARE_BATCH)
            throw new MalformedDataException("a command of kind " + kind + " asks for a vote");
        return new TransactionCommand.Prepare(
                RequestTagCodec.INSTANCE.read(in),
                ATTEMPT.read(in),
                in.varintAsInt(),
                SHARD.read(in),
                TransactionCodecs.readRows(in, fields),
                kind == PREPARE ? Optional.empty() : readBatch(in),
                voteRequest);
    }

    private static TransactionCommand readCommit(
            boolean briefOutcome, int first, Fields fields, WireReader in) {
        Optional<Bytes> clearsUntil =
                first == COMMIT_AND_CLEAR ? Optional.of(in.bytes()) : Optional.empty();
        int kind = clearsUntil.isPresent() ? in.u8() : first;
        if (kind != COMMIT && kind != COMMIT_BATCH)
            throw new MalformedDataException("a command of kind " + kind + " is no commit");
        return new TransactionCommand.Commit(
                RequestTagCodec.INSTANCE.read(in),
                ATTEMPT.read(in),
                TransactionCodecs.readRows(in, fields),
                ListCodec.read(in, SHARD),
                TIME.read(in),
                kind == COMMIT ? Optional.empty() : readBatch(in),
                clearsUntil,
                briefOutcome);
    }

    private static TransactionCommand readFinish(
            boolean briefOutcome, Fields fields, WireReader in) {
        return new TransactionCommand.Finish(
                RequestTagCodec.INSTANCE.read(in),
                ATTEMPT.read(in),
                COMMIT_TIME.read(in),
                briefOutcome,
                fields);
    }

    private static Optional<TransactionCommand.Batch> readBatch(WireReader in) {
        return Optional.of(
                new TransactionCommand.Batch(
                        RequestTagCodec.INSTANCE.read(in), FAILED_KEY.read(in)));
    }

    @Override
    public TransactionCommand read(WireReader in) {
        int kind = in.u8();
        if (kind != FIELDS) return readStep(kind, Fields.NONE, in);
        Fields fields = FieldsCodec.readAnnounced(in);
        return readStep(in.u8(), fields, in);
    }

    private static TransactionCommand readStep(int kind, Fields fields, WireReader in) {
        return switch (kind) {
            case PREPARE, PREPARE_BATCH -> readPrepare(Optional.empty(), kind, fields, in);
            case PREPARE_AND_VOTE ->
                    readPrepare(Optional.of(VOTE_REQUEST.read(in)), in.u8(), fields, in);
            case COMMIT, COMMIT_BATCH, COMMIT_AND_CLEAR -> readCommit(false, kind, fields, in);
            case PREPARE_AND_BIND -> {
                TransactionCommand.VoteRequest asked = VOTE_REQUEST.read(in);
                var binding =
                        new TransactionCommand.VoteRequest(asked.voters(), asked.after(), true);
                yield readPrepare(Optional.of(binding), in.u8(), fields, in);
            }
            case BRIEF_OUTCOME -> {
                int next = in.u8();
                yield next == FINISH
                        ? readFinish(true, fields, in)
                        : readCommit(true, next, fields, in);
            }
            case STAGE ->
                    new TransactionCommand.Stage(
                            RequestTagCodec.INSTANCE.read(in),
                            ATTEMPT.read(in),
                            SHARD.read(in),
                            TransactionCodecs.readRows(in, fields),
                            StagingCodecs.STAGING.read(in));
            case ABORT ->
                    new TransactionCommand.Abort(
                            RequestTagCodec.INSTANCE.read(in),
                            ATTEMPT.read(in),
                            ABORTED.read(in),
                            fields);
            case FINISH -> readFinish(false, fields, in);
            case COMPLETE ->
                    new TransactionCommand.Complete(
                            RequestTagCodec.INSTANCE.read(in), ListCodec.read(in, ID), fields);
            case ELECT ->
                    new TransactionCommand.Elect(
                            RequestTagCodec.INSTANCE.read(in),
                            VOTER.read(in),
                            BALLOT.read(in),
                            ABORTED.read(in),
                            fields);
            case PRE_DECIDE ->
                    new TransactionCommand.PreDecide(
                            RequestTagCodec.INSTANCE.read(in),
                            VOTER.read(in),
                            BALLOT.read(in),
                            COMMIT_TIME.read(in),
                            fields);
            default ->
                    throw new MalformedDataException(
                            "unknown kind of transaction command: " + kind);
        };
    }
}
