package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.TransactionResultCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Optional;

/// The outcome of a transaction in one shard: the attempt that committed, or the attempt up to
/// which all are aborted.
record OutcomeRecord(int attempt, TransactionResult result) {
    private static final TransactionResult SUPERSEDED =
            new TransactionResult.Aborted(
                    ErrorCode.TRANSACTION_ENDED,
                    "a later attempt of the transaction has committed");

    static OutcomeRecord committed(Attempt attempt, HybridTime time) {
        return new OutcomeRecord(
                attempt.number(), new TransactionResult.Committed(time, List.of()));
    }

    Bytes encode() {
        WireWriter out = new WireWriter(16).varint(attempt);
        TransactionResultCodec.INSTANCE.write(result, out);
        return out.bytes();
    }

    static OutcomeRecord decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new OutcomeRecord(in.varintAsInt(), TransactionResultCodec.INSTANCE.read(in));
    }

    Optional<TransactionResult> of(Attempt asked) {
        if (isCommit()) return Optional.of(asked.number() < attempt ? SUPERSEDED : result);
        return asked.number() <= attempt ? Optional.of(result) : Optional.empty();
    }

    /// The one of two records of a transaction that says more: a commit, or else the abort of the
    /// later attempt. This one if they say the same.
    OutcomeRecord or(OutcomeRecord other) {
        if (isCommit()) return this;
        return other.isCommit() || other.attempt > attempt ? other : this;
    }

    private boolean isCommit() {
        return result instanceof TransactionResult.Committed;
    }
}
