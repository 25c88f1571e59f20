package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.ROWS;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import java.util.List;
import java.util.Optional;

/// Encodes the request to commit a transaction.
public enum CommitRequestCodec implements Codec<CommitRequest> {
    INSTANCE;

    private static final Codec<CommitRequest.TablePart> TABLE_PART =
            Codec.of(
                    (part, out) -> ROWS.write(part.rows(), out.i64(part.table().value())),
                    in -> new CommitRequest.TablePart(new TableId(in.i64()), ROWS.read(in)));

    /// The bits of its options. Before cluster version 10 it has only the first.
    private static final int COMMIT_WAIT = 1;

    private static final int THREE_PHASE = 2;
    private static final int STAGING = 4;
    private static final int CLEARS = 8;
    private static final int BY_VOTES = 16;
    private static final int BRIEF_OUTCOME = 32;
    private static final int LATEST_STEP = 64;

    @Override
    public void write(CommitRequest value, WireWriter out) {
        ATTEMPT.write(value.attempt(), out);
        out.varint(value.part());
        out.bool(value.isLastPart());
        ListCodec.write(value.tables(), TABLE_PART, out);
        ListCodec.write(value.preparedShards(), SHARD, out);
        TIME.write(value.after(), out);
        out.u8(
                (value.commitWait() ? COMMIT_WAIT : 0)
                        | (value.protocol() == CommitProtocol.THREE_PHASE ? THREE_PHASE : 0)
                        | (value.staging().isPresent() ? STAGING : 0)
                        | (value.clearsUntil().isPresent() ? CLEARS : 0)
                        | (value.shortcuts().byVotes() ? BY_VOTES : 0)
                        | (value.shortcuts().briefOutcome() ? BRIEF_OUTCOME : 0)
                        | (value.latestStep().isPresent() ? LATEST_STEP : 0));
        value.staging().ifPresent(staging -> StagingCodecs.STAGING.write(staging, out));
        value.clearsUntil().ifPresent(out::bytes);
        value.latestStep().ifPresent(time -> TIME.write(time, out));
    }

    @Override
    public CommitRequest read(WireReader in) {
        Attempt attempt = ATTEMPT.read(in);
        int part = in.varintAsInt();
        boolean isLastPart = in.bool();
        List<CommitRequest.TablePart> tables = ListCodec.read(in, TABLE_PART);
        List<ShardId> preparedShards = ListCodec.read(in, SHARD);
        HybridTime after = TIME.read(in);
        int options = in.u8();
        if (options
                > (COMMIT_WAIT
                        | THREE_PHASE
                        | STAGING
                        | CLEARS
                        | BY_VOTES
                        | BRIEF_OUTCOME
                        | LATEST_STEP))
            throw new MalformedDataException("unknown options of a commit: " + options);
        return new CommitRequest(
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                (options & COMMIT_WAIT) != 0,
                (options & THREE_PHASE) != 0
                        ? CommitProtocol.THREE_PHASE
                        : CommitProtocol.TWO_PHASE,
                (options & STAGING) != 0
                        ? Optional.of(StagingCodecs.STAGING.read(in))
                        : Optional.empty(),
                (options & CLEARS) != 0 ? Optional.of(in.bytes()) : Optional.empty(),
                new CommitShortcuts((options & BY_VOTES) != 0, (options & BRIEF_OUTCOME) != 0),
                (options & LATEST_STEP) != 0 ? Optional.of(TIME.read(in)) : Optional.empty());
    }
}
