package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;

/// Encodes the results of the state machine.
public enum ResultCodec implements Codec<Result> {
    INSTANCE;

    private static final int WRITTEN = 1;
    private static final int CONDITION_FAILED = 2;
    private static final int ROWS = 3;
    private static final int ADMINISTERED = 4;
    private static final int DIGESTED = 5;
    private static final int PRECEDED = 6;
    private static final int TRANSACTION = 7;

    /// Another result, followed by its [RowExpiries].
    private static final int EXPIRING = 8;

    private static final int WRITTEN_BY_RETRY = 9;
    private static final int FEED_PAGE = 10;
    private static final int PROGRAM_OUTPUT = 11;
    private static final int OUTPUT_LOST = 12;

    @Override
    public void write(Result value, WireWriter out) {
        boolean expires = RowExpiries.occurIn(value);
        if (expires) out.u8(EXPIRING);
        switch (value) {
            case TransactionResult result ->
                    TransactionResultCodec.INSTANCE.write(result, out.u8(TRANSACTION));
            case FeedPage page -> FeedCodecs.PAGE.write(page, out.u8(FEED_PAGE));
            case Result.ProgramOutput(Bytes output) -> out.u8(PROGRAM_OUTPUT).bytes(output);
            case Result.OutputLost() -> out.u8(OUTPUT_LOST);
            case Result.Written() -> out.u8(WRITTEN);
            case Result.WrittenByRetry() -> out.u8(WRITTEN_BY_RETRY);
            case Result.NewestTimestamp() -> out.u8(PRECEDED);
            case Result.ConditionFailed failed -> {
                out.u8(CONDITION_FAILED).bytes(failed.key());
                ListCodec.write(failed.actual(), RowCodec.INSTANCE, out);
            }
            case Result.Rows rows -> {
                out.u8(ROWS);
                ListCodec.write(rows.rows(), RowCodec.INSTANCE, out);
                out.bytes(rows.continuation());
                ShardPositionsCodec.INSTANCE.write(rows.earlierPositions(), out);
            }
            case Result.RowsDigest digested ->
                    out.u8(DIGESTED)
                            .varint(digested.rows())
                            .bytes(digested.hash())
                            .bytes(digested.continuation());
            case Result.AdminCompleted(long epoch) -> out.u8(ADMINISTERED).varint(epoch);
        }
        if (expires) RowExpiries.write(value, out);
    }

    @Override
    public Result read(WireReader in) {
        int kind = in.u8();
        return kind == EXPIRING ? RowExpiries.read(read(in.u8(), in), in) : read(kind, in);
    }

    private static Result read(int kind, WireReader in) {
        return switch (kind) {
            case WRITTEN -> Result.WRITTEN;
            case WRITTEN_BY_RETRY -> new Result.WrittenByRetry();
            case PRECEDED -> Result.NEWEST_TIMESTAMP;
            case CONDITION_FAILED ->
                    new Result.ConditionFailed(in.bytes(), ListCodec.read(in, RowCodec.INSTANCE));
            case ROWS ->
                    new Result.Rows(
                            ListCodec.read(in, RowCodec.INSTANCE),
                            in.bytes(),
                            ShardPositionsCodec.INSTANCE.read(in));
            case ADMINISTERED -> new Result.AdminCompleted(in.varint());
            case DIGESTED -> new Result.RowsDigest(in.varint(), in.bytes(), in.bytes());
            case TRANSACTION -> TransactionResultCodec.INSTANCE.read(in);
            case PROGRAM_OUTPUT -> new Result.ProgramOutput(in.bytes());
            case OUTPUT_LOST -> new Result.OutputLost();
            case FEED_PAGE -> FeedCodecs.PAGE.read(in);
            default -> throw new MalformedDataException("unknown kind of result: " + kind);
        };
    }
}
