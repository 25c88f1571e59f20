package io.capstan.core.wire;

import static io.capstan.core.wire.Codec.optional;
import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.TIME;
import static io.capstan.core.wire.TransactionCodecs.oneOf;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.WaitPolicy;
import java.util.List;
import java.util.Optional;

/// Encodes the reads and lock requests of transactions.
public enum TransactionQueryCodec implements Codec<TransactionQuery> {
    INSTANCE;

    private static final int READ = 1;
    private static final int RENEW_LOCKS = 2;
    private static final int RELEASE_LOCKS = 3;
    private static final int FIND_OUTCOME = 4;
    private static final int LIST_ACTIVITY = 5;
    private static final int LIST_ACTIVITY_AND_VOTES = 6;
    private static final int READ_STAGED = 9;
    private static final int UNLOCK_KEYS = 20;
    private static final int PASS_QUEUE = 21;
    private static final int HAND_OVER_LOCKS = 22;
    private static final int FIND_FRESH_TIME = 25;
    private static final int READ_WITH_EXTRA = 30;
    private static final int WEAKEN_LOCKS = 31;

    private static final Codec<String> NAME =
            Codec.of((name, out) -> out.text(name), WireReader::text);

    private static final Codec<LockMode> MODE =
            oneOf(
                    List.of(
                            LockMode.SHARED,
                            LockMode.EXCLUSIVE,
                            LockMode.KEY_SHARED,
                            LockMode.KEY_EXCLUSIVE));
    private static final Codec<WaitPolicy> POLICY =
            oneOf(List.of(WaitPolicy.WAIT, WaitPolicy.NOWAIT, WaitPolicy.SKIP_LOCKED));
    private static final Codec<ReadTime.Choice> CHOICE =
            oneOf(
                    List.of(
                            ReadTime.Choice.EXACT,
                            ReadTime.Choice.NEWEST,
                            ReadTime.Choice.LATEST_POSSIBLE,
                            ReadTime.Choice.FRESH,
                            ReadTime.Choice.UNCERTAIN));

    private static final Codec<ReadTime> READ_TIME =
            Codec.of(
                    (time, out) -> {
                        CHOICE.write(time.choice(), out);
                        TIME.write(time.time(), out);
                    },
                    in -> new ReadTime(CHOICE.read(in), TIME.read(in)));

    private static final Codec<LockRequest> LOCK =
            Codec.of(
                    (lock, out) -> {
                        ATTEMPT.write(lock.attempt(), out);
                        MODE.write(lock.mode(), out);
                        POLICY.write(lock.policy(), out);
                        out.varint(lock.pollMillis());
                        TIME.write(lock.snapshot(), out);
                    },
                    in ->
                            new LockRequest(
                                    ATTEMPT.read(in),
                                    MODE.read(in),
                                    POLICY.read(in),
                                    in.varintAsInt(),
                                    TIME.read(in)));

    private static final Codec<Optional<LockRequest>> OPTIONAL_LOCK = optional(LOCK);

    private static final Codec<Bytes> KEY =
            Codec.of((key, out) -> out.bytes(key), WireReader::bytes);

    private static final Codec<HeldLocks> HELD =
            Codec.of(
                    (held, out) -> {
                        ATTEMPT.write(held.attempt(), out);
                        MODE.write(held.mode(), out);
                        ListCodec.write(held.keys(), KEY, out);
                    },
                    in -> new HeldLocks(ATTEMPT.read(in), MODE.read(in), ListCodec.read(in, KEY)));

    @Override
    public void write(TransactionQuery value, WireWriter out) {
        switch (value) {
            case TransactionQuery.Read read -> {
                out.u8(
                        read.extra().isPresent()
                                ? READ_WITH_EXTRA
                                : read.staged().isEmpty() ? READ : READ_STAGED);
                RowsToReadCodec.INSTANCE.write(read.target(), out);
                READ_TIME.write(read.time(), out);
                OPTIONAL_LOCK.write(read.lock(), out);
                if (read.extra().isPresent()) out.bool(read.staged().isPresent());
                read.staged().ifPresent(staged -> StagingCodecs.READ.write(staged, out));
                read.extra().ifPresent(extra -> ReadExtraCodecs.write(extra, out));
            }
            case TransactionQuery.RenewLocks renew -> {
                out.u8(RENEW_LOCKS);
                ATTEMPT.write(renew.attempt(), out);
                ListCodec.write(renew.waitsFor(), ATTEMPT, out);
                out.bool(renew.preparesParts());
            }
            case TransactionQuery.ReleaseLocks release -> {
                out.u8(RELEASE_LOCKS);
                ATTEMPT.write(release.attempt(), out);
            }
            case TransactionQuery.UnlockKeys unlock -> {
                out.u8(UNLOCK_KEYS);
                ATTEMPT.write(unlock.attempt(), out);
                ListCodec.write(unlock.keys(), KEY, out);
            }
            case TransactionQuery.WeakenLocks weaken ->
                    HELD.write(weaken.remaining(), out.u8(WEAKEN_LOCKS));
            case TransactionQuery.PassQueue pass -> {
                out.u8(PASS_QUEUE);
                ATTEMPT.write(pass.attempt(), out);
            }
            case TransactionQuery.HandOverLocks handover -> {
                out.u8(HAND_OVER_LOCKS);
                out.i64(handover.term());
                out.varint(handover.part());
                out.varint(handover.parts());
                ListCodec.write(handover.locks(), HELD, out);
            }
            case TransactionQuery.FindFreshTime find ->
                    ListCodec.write(find.tables(), NAME, out.u8(FIND_FRESH_TIME));
            case TransactionQuery.FindOutcome find -> {
                out.u8(FIND_OUTCOME);
                ATTEMPT.write(find.attempt(), out);
            }
            case TransactionQuery.ListActivity list ->
                    out.u8(list.showsVotes() ? LIST_ACTIVITY_AND_VOTES : LIST_ACTIVITY);
        }
    }

    @Override
    public TransactionQuery read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case READ, READ_STAGED, READ_WITH_EXTRA ->
                    new TransactionQuery.Read(
                            RowsToReadCodec.INSTANCE.read(in),
                            READ_TIME.read(in),
                            OPTIONAL_LOCK.read(in),
                            kind == READ || (kind == READ_WITH_EXTRA && !in.bool())
                                    ? Optional.empty()
                                    : Optional.of(StagingCodecs.READ.read(in)),
                            kind == READ_WITH_EXTRA
                                    ? Optional.of(ReadExtraCodecs.read(in))
                                    : Optional.empty());
            case RENEW_LOCKS ->
                    new TransactionQuery.RenewLocks(
                            ATTEMPT.read(in), ListCodec.read(in, ATTEMPT), in.bool());
            case RELEASE_LOCKS -> new TransactionQuery.ReleaseLocks(ATTEMPT.read(in));
            case UNLOCK_KEYS ->
                    new TransactionQuery.UnlockKeys(ATTEMPT.read(in), ListCodec.read(in, KEY));
            case WEAKEN_LOCKS -> new TransactionQuery.WeakenLocks(HELD.read(in));
            case PASS_QUEUE -> new TransactionQuery.PassQueue(ATTEMPT.read(in));
            case HAND_OVER_LOCKS ->
                    new TransactionQuery.HandOverLocks(
                            in.i64(), in.varintAsInt(), in.varintAsInt(), ListCodec.read(in, HELD));
            case FIND_FRESH_TIME -> new TransactionQuery.FindFreshTime(ListCodec.read(in, NAME));
            case FIND_OUTCOME -> new TransactionQuery.FindOutcome(ATTEMPT.read(in));
            case LIST_ACTIVITY, LIST_ACTIVITY_AND_VOTES ->
                    new TransactionQuery.ListActivity(kind == LIST_ACTIVITY_AND_VOTES);
            default ->
                    throw new MalformedDataException("unknown kind of transaction query: " + kind);
        };
    }
}
