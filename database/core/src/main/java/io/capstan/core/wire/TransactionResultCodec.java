package io.capstan.core.wire;

import static io.capstan.core.wire.Codec.optional;
import static io.capstan.core.wire.TransactionCodecs.ABORTED;
import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.ID;
import static io.capstan.core.wire.TransactionCodecs.PAGE_READ;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;
import static io.capstan.core.wire.TransactionCodecs.oneOf;

import io.capstan.core.id.TableId;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.TransactionActivity;
import java.util.List;
import java.util.Optional;

/// Encodes the results of requests about transactions.
public enum TransactionResultCodec implements Codec<TransactionResult> {
    INSTANCE;

    private static final int ROWS_READ = 1;
    private static final int LOCK_PENDING = 2;
    private static final int BLOCKED = 3;
    private static final int PREPARED = 4;
    private static final int COMMITTED = 5;
    private static final int NOT_COMMITTED = 6;
    private static final int UNDECIDED = 7;
    private static final int ACTIVITIES = 8;
    private static final int VOTED = 9;
    private static final int PART_READ = 10;
    private static final int FRESH_ROWS_READ = 20;
    private static final int FRESH_TIME = 21;
    private static final int ROWS_WITH_EXTRA = 30;

    private static final Codec<TableId> TABLE =
            Codec.of((table, out) -> out.i64(table.value()), in -> new TableId(in.i64()));

    private static final Codec<Optional<PageRead>> OPTIONAL_PAGE = optional(PAGE_READ);
    private static final Codec<TransactionActivity.State> STATE =
            oneOf(
                    List.of(
                            TransactionActivity.State.HOLDS_LOCKS,
                            TransactionActivity.State.WAITING,
                            TransactionActivity.State.PREPARED,
                            TransactionActivity.State.FINISHING,
                            TransactionActivity.State.VOTED,
                            TransactionActivity.State.PRE_COMMITTED,
                            TransactionActivity.State.PRE_ABORTED));

    private static final Codec<TransactionResult.ShardPosition> POSITION =
            Codec.of(
                    (each, out) -> {
                        SHARD.write(each.shard(), out);
                        ReadPositionCodec.INSTANCE.write(each.position(), out);
                    },
                    in ->
                            new TransactionResult.ShardPosition(
                                    SHARD.read(in), ReadPositionCodec.INSTANCE.read(in)));

    private static final Codec<TransactionActivity> ACTIVITY =
            Codec.of(
                    (activity, out) -> {
                        ID.write(activity.transaction(), out);
                        STATE.write(activity.state(), out);
                        out.varint(activity.rows());
                        out.bytes(activity.key());
                        ListCodec.write(activity.blockers(), ID, out);
                    },
                    in ->
                            new TransactionActivity(
                                    ID.read(in),
                                    STATE.read(in),
                                    in.varintAsInt(),
                                    in.bytes(),
                                    ListCodec.read(in, ID)));

    @Override
    public void write(TransactionResult value, WireWriter out) {
        switch (value) {
            case TransactionResult.RowsRead read -> {
                out.u8(
                        read.extra().isPresent()
                                ? ROWS_WITH_EXTRA
                                : read.isTableFresh() ? FRESH_ROWS_READ : ROWS_READ);
                ListCodec.write(read.rows(), RowCodec.INSTANCE, out);
                OPTIONAL_PAGE.write(read.page(), out);
                ListCodec.write(read.unread(), BytesCodec.INSTANCE, out);
                ListCodec.write(read.skipped(), BytesCodec.INSTANCE, out);
                out.bool(read.changed());
                ListCodec.write(read.positions(), POSITION, out);
                if (read.extra().isPresent())
                    ReadExtraCodecs.writeAnswer(read.extra().get(), out.bool(read.isTableFresh()));
            }
            case TransactionResult.FreshTime fresh -> {
                ListCodec.write(fresh.tables(), TABLE, out.u8(FRESH_TIME));
                ListCodec.write(fresh.deciders(), SHARD, out);
            }
            case TransactionResult.PartRead part -> {
                PAGE_READ.write(part.page(), out.u8(PART_READ));
                ListCodec.write(part.rows(), RowCodec.INSTANCE, out.bool(part.isDeclined()));
                ListCodec.write(part.cuts(), BytesCodec.INSTANCE, out.bytes(part.output()));
                ListCodec.write(part.shardStarts(), BytesCodec.INSTANCE, out);
            }
            case TransactionResult.LockPending pending -> {
                out.u8(LOCK_PENDING);
                out.bytes(pending.key());
                ListCodec.write(pending.blockers(), ATTEMPT, out);
                ListCodec.write(pending.shards(), SHARD, out);
            }
            case TransactionResult.Blocked blocked -> {
                out.u8(BLOCKED);
                ATTEMPT.write(blocked.by(), out);
            }
            case TransactionResult.Prepared prepared -> {
                out.u8(PREPARED);
                ListCodec.write(prepared.positions(), POSITION, out);
            }
            case TransactionResult.Committed committed -> {
                out.u8(COMMITTED);
                TIME.write(committed.time(), out);
                ListCodec.write(committed.positions(), POSITION, out);
            }
            case TransactionResult.Aborted aborted -> ABORTED.write(aborted, out.u8(NOT_COMMITTED));
            case TransactionResult.Undecided undecided -> {
                out.u8(UNDECIDED);
                out.bool(undecided.preparesParts());
            }
            case TransactionResult.Voted voted ->
                    CommitVoteCodecs.VOTE.write(voted.vote(), out.u8(VOTED));
            case TransactionResult.Activities list -> {
                out.u8(ACTIVITIES);
                ListCodec.write(list.activities(), ACTIVITY, out);
            }
        }
    }

    @Override
    public TransactionResult read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case ROWS_READ, FRESH_ROWS_READ, ROWS_WITH_EXTRA ->
                    new TransactionResult.RowsRead(
                            ListCodec.read(in, RowCodec.INSTANCE),
                            OPTIONAL_PAGE.read(in),
                            ListCodec.read(in, BytesCodec.INSTANCE),
                            ListCodec.read(in, BytesCodec.INSTANCE),
                            in.bool(),
                            ListCodec.read(in, POSITION),
                            kind == FRESH_ROWS_READ || (kind == ROWS_WITH_EXTRA && in.bool()),
                            kind == ROWS_WITH_EXTRA
                                    ? Optional.of(ReadExtraCodecs.readAnswer(in))
                                    : Optional.empty());
            case FRESH_TIME ->
                    new TransactionResult.FreshTime(
                            ListCodec.read(in, TABLE), ListCodec.read(in, SHARD));
            case PART_READ ->
                    new TransactionResult.PartRead(
                            PAGE_READ.read(in),
                            in.bool(),
                            ListCodec.read(in, RowCodec.INSTANCE),
                            in.bytes(),
                            ListCodec.read(in, BytesCodec.INSTANCE),
                            ListCodec.read(in, BytesCodec.INSTANCE));
            case LOCK_PENDING ->
                    new TransactionResult.LockPending(
                            in.bytes(), ListCodec.read(in, ATTEMPT), ListCodec.read(in, SHARD));
            case BLOCKED -> new TransactionResult.Blocked(ATTEMPT.read(in));
            case PREPARED -> new TransactionResult.Prepared(ListCodec.read(in, POSITION));
            case COMMITTED ->
                    new TransactionResult.Committed(TIME.read(in), ListCodec.read(in, POSITION));
            case NOT_COMMITTED -> ABORTED.read(in);
            case UNDECIDED -> new TransactionResult.Undecided(in.bool());
            case VOTED -> new TransactionResult.Voted(CommitVoteCodecs.VOTE.read(in));
            case ACTIVITIES -> new TransactionResult.Activities(ListCodec.read(in, ACTIVITY));
            default ->
                    throw new MalformedDataException("unknown kind of transaction result: " + kind);
        };
    }
}
