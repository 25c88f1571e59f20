package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;

import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes the request to commit a transaction.
public enum CommitRequestCodec implements Codec<CommitRequest> {
    INSTANCE;

    private static final Codec<CommitRequest.TablePart> TABLE_PART =
            Codec.of(
                    (part, out) ->
                            TransactionCodecs.writeRows(part.rows(), out.i64(part.table().value())),
                    in ->
                            new CommitRequest.TablePart(
                                    new TableId(in.i64()),
                                    TransactionCodecs.readRows(in, Fields.NONE)));

    /// The bits of its options. Before cluster version 10 it has only the first.
    private static final int COMMIT_WAIT = 1;

    private static final int THREE_PHASE = 2;
    private static final int STAGING = 4;
    private static final int CLEARS = 8;
    private static final int BY_VOTES = 16;
    private static final int BRIEF_OUTCOME = 32;
    private static final int LATEST_STEP = 64;

    /// The fields of each table's rows follow. This is the last free bit: a further option is a
    /// field of the request.
    private static final int FIELDS = 128;

    @Override
    public void write(CommitRequest value, WireWriter out) {
        ATTEMPT.write(value.attempt(), out);
        out.varint(value.part());
        out.bool(value.isLastPart());
        ListCodec.write(value.tables(), TABLE_PART, out);
        ListCodec.write(value.preparedShards(), SHARD, out);
        TIME.write(value.after(), out);
        boolean hasFields = value.hasFields();
        out.u8(
                (value.commitWait() ? COMMIT_WAIT : 0)
                        | (value.protocol() == CommitProtocol.THREE_PHASE ? THREE_PHASE : 0)
                        | (value.staging().isPresent() ? STAGING : 0)
                        | (value.clearsUntil().isPresent() ? CLEARS : 0)
                        | (value.shortcuts().byVotes() ? BY_VOTES : 0)
                        | (value.shortcuts().briefOutcome() ? BRIEF_OUTCOME : 0)
                        | (value.latestStep().isPresent() ? LATEST_STEP : 0)
                        | (hasFields ? FIELDS : 0));
        if (hasFields)
            for (CommitRequest.TablePart each : value.tables())
                FieldsCodec.INSTANCE.write(each.rows().fields(), out);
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

        return new CommitRequest(
                attempt,
                part,
                isLastPart,
                (options & FIELDS) != 0 ? withFields(tables, in) : tables,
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

    private static List<CommitRequest.TablePart> withFields(
            List<CommitRequest.TablePart> tables, WireReader in) {
        List<CommitRequest.TablePart> all = new ArrayList<>();
        for (CommitRequest.TablePart each : tables)
            all.add(
                    new CommitRequest.TablePart(
                            each.table(), each.rows().withFields(FieldsCodec.INSTANCE.read(in))));
        if (all.equals(tables))
            throw new MalformedDataException("the announced fields are missing");
        return all;
    }
}
