package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.TransactionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The steps of a batch are in logs, so their bytes never change.
class TransactionCommandCodecTest {
    private static final RequestTag TAG =
            new RequestTag(new RequestId(new ClientId(1), 2), 2, new HybridTime(3));
    private static final Attempt ATTEMPT = Attempt.first(new TransactionId(4, 5));
    private static final Optional<TransactionCommand.Batch> BATCH =
            Optional.of(new TransactionCommand.Batch(TAG, Optional.of(Bytes.utf8("k"))));

    @Test
    void thePrepareOfABatchKeepsItsBytes() {
        assertBytes(
                new TransactionCommand.Prepare(
                        TAG, ATTEMPT, 0, new ShardId(6), ReadWriteSet.EMPTY, BATCH),
                "060000000000000001020200000000000000000000000000000000030400"
                        + "000000000000050100000000000000000600000000000000000000010202"
                        + "000000000000000000000000000000000301016b");
    }

    @Test
    void theCommitOfABatchKeepsItsBytes() {
        assertBytes(
                new TransactionCommand.Commit(
                        TAG, ATTEMPT, ReadWriteSet.EMPTY, List.of(), HybridTime.ZERO, BATCH),
                "070000000000000001020200000000000000000000000000000000030400"
                        + "000000000000050100000000000000000000000000000000000000010202"
                        + "000000000000000000000000000000000301016b");
    }

    @Test
    void aCommitThatClearsARangeKeepsItsBytes() {
        assertBytes(
                new TransactionCommand.Commit(
                        TAG,
                        ATTEMPT,
                        ReadWriteSet.EMPTY,
                        List.of(),
                        HybridTime.ZERO,
                        Optional.empty(),
                        Optional.of(Bytes.utf8("k")),
                        false),
                "0c016b020000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501000000000000000000000000");
    }

    @Test
    void aRequestForABindingVoteKeepsItsBytes() {
        var asked =
                new TransactionCommand.VoteRequest(
                        List.of(new ShardId(6)), new HybridTime(7), true);
        assertBytes(
                new TransactionCommand.Prepare(
                        TAG,
                        ATTEMPT,
                        0,
                        new ShardId(6),
                        ReadWriteSet.EMPTY,
                        Optional.empty(),
                        Optional.of(asked)),
                "0d0100000000000000060000000000000007"
                        + "010000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501000000000000000006000000");
    }

    @Test
    void theStepsWithABriefOutcomeKeepTheirBytes() {
        assertBytes(
                new TransactionCommand.Commit(
                        TAG,
                        ATTEMPT,
                        ReadWriteSet.EMPTY,
                        List.of(),
                        HybridTime.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        true),
                "0e020000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501000000000000000000000000");
        assertBytes(
                new TransactionCommand.Finish(TAG, ATTEMPT, Optional.of(new HybridTime(7)), true),
                "0e040000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501010000000000000007");
    }

    @Test
    void aCommitWithShortcutsKeepsItsBytes() {
        var commit =
                new CommitRequest(ATTEMPT, 0, true, List.of(), List.of(), HybridTime.ZERO, false)
                        .with(CommitShortcuts.ALL);
        Bytes bytes = CommitRequestCodec.INSTANCE.encode(commit);
        assertThat(bytes.hex()).isEqualTo("0400000000000000050100010000000000000000000030");
        assertThat(CommitRequestCodec.INSTANCE.decode(bytes)).isEqualTo(commit);
    }

    @Test
    void theStepThatClosesAShardKeepsItsBytes() {
        assertBytes(
                TransactionCommand.Prepare.ofDrop(TAG, ATTEMPT),
                "0f010200"
                        + "010000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501000000000000000001000000");
    }

    @Test
    void aReadThatNeedsItsLockKeepsItsBytes() {
        var rows = new ReadWriteSet.Builder();
        rows.add(new KeyRead(Bytes.utf8("a"), new HybridTime(7)));
        rows.add(new KeyRead(Bytes.utf8("b"), HybridTime.ZERO), true);
        assertBytes(
                new TransactionCommand.Commit(
                        TAG, ATTEMPT, rows.build(), List.of(), HybridTime.ZERO),
                "0f01010102"
                        + "020000000000000001020200000000000000000000000000000000030400"
                        + "0000000000000501"
                        + "020161000000000000000701620000000000000000"
                        + "0000000000000000000000");
    }

    private static void assertBytes(TransactionCommand step, String hex) {
        Bytes bytes = TransactionCommandCodec.INSTANCE.encode(step);
        assertThat(bytes.hex()).isEqualTo(hex);
        assertThat(TransactionCommandCodec.INSTANCE.decode(bytes)).isEqualTo(step);
    }
}
