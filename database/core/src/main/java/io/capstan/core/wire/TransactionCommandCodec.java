package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.ABORTED;
import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.ID;
import static io.capstan.core.wire.TransactionCodecs.ROWS;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;
import static io.capstan.core.wire.TransactionCodecs.optional;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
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

    private static final Codec<Optional<HybridTime>> COMMIT_TIME = optional(TIME);
    private static final Codec<Optional<Bytes>> FAILED_KEY = optional(BytesCodec.INSTANCE);

    @Override
    public void write(TransactionCommand value, WireWriter out) {
        switch (value) {
            case TransactionCommand.Prepare prepare -> {
                out.u8(prepare.batch().isEmpty() ? PREPARE : PREPARE_BATCH);
                RequestTagCodec.INSTANCE.write(prepare.tag(), out);
                ATTEMPT.write(prepare.attempt(), out);
                out.varint(prepare.part());
                SHARD.write(prepare.decider(), out);
                ROWS.write(prepare.rows(), out);
            }
            case TransactionCommand.Commit commit -> {
                out.u8(commit.batch().isEmpty() ? COMMIT : COMMIT_BATCH);
                RequestTagCodec.INSTANCE.write(commit.tag(), out);
                ATTEMPT.write(commit.attempt(), out);
                ROWS.write(commit.rows(), out);
                ListCodec.write(commit.participants(), SHARD, out);
                TIME.write(commit.after(), out);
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
        }
        value.batch().ifPresent(batch -> writeBatch(batch, out));
    }

    private static void writeBatch(TransactionCommand.Batch batch, WireWriter out) {
        RequestTagCodec.INSTANCE.write(batch.tag(), out);
        FAILED_KEY.write(batch.failedKey(), out);
    }

    private static Optional<TransactionCommand.Batch> readBatch(WireReader in) {
        return Optional.of(
                new TransactionCommand.Batch(
                        RequestTagCodec.INSTANCE.read(in), FAILED_KEY.read(in)));
    }

    @Override
    public TransactionCommand read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case PREPARE, PREPARE_BATCH ->
                    new TransactionCommand.Prepare(
                            RequestTagCodec.INSTANCE.read(in),
                            ATTEMPT.read(in),
                            in.varintAsInt(),
                            SHARD.read(in),
                            ROWS.read(in),
                            kind == PREPARE ? Optional.empty() : readBatch(in));
            case COMMIT, COMMIT_BATCH ->
                    new TransactionCommand.Commit(
                            RequestTagCodec.INSTANCE.read(in),
                            ATTEMPT.read(in),
                            ROWS.read(in),
                            ListCodec.read(in, SHARD),
                            TIME.read(in),
                            kind == COMMIT ? Optional.empty() : readBatch(in));
            case ABORT ->
                    new TransactionCommand.Abort(
                            RequestTagCodec.INSTANCE.read(in), ATTEMPT.read(in), ABORTED.read(in));
            case FINISH ->
                    new TransactionCommand.Finish(
                            RequestTagCodec.INSTANCE.read(in),
                            ATTEMPT.read(in),
                            COMMIT_TIME.read(in));
            case COMPLETE ->
                    new TransactionCommand.Complete(
                            RequestTagCodec.INSTANCE.read(in), ListCodec.read(in, ID));
            default ->
                    throw new MalformedDataException(
                            "unknown kind of transaction command: " + kind);
        };
    }
}
