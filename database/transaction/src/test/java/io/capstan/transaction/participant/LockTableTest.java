package io.capstan.transaction.participant;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.transaction.TransactionId;
import io.capstan.transaction.participant.LockTable.Access;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LockTableTest {
    private static final Bytes KEY = utf8("k");
    private static final TransactionId A = new TransactionId(1, 0);
    private static final TransactionId B = new TransactionId(2, 0);
    private static final TransactionId C = new TransactionId(3, 0);

    private final LockTable table = new LockTable();

    @Test
    void waitersAreServedInTheOrderOfTheirArrivalAlsoIfTheyAskAgain() {
        table.tryLock(A, KEY, Access.WRITE);
        table.enqueue(C, KEY, Access.WRITE);
        table.enqueue(B, KEY, Access.WRITE);
        table.enqueue(C, KEY, Access.WRITE);
        table.releaseAll(A);
        assertThat(table.pollGranted()).isEqualTo(C);
        assertThat(table.pollGranted()).isNull();
    }

    @Test
    void aHolderThatOnlyKeepsTheRowHidesNoOther() {
        table.tryLock(A, KEY, Access.KEEP);
        table.tryLock(B, KEY, Access.READ);
        assertThat(Stream.of(Access.values()).filter(access -> table.isAvailable(C, KEY, access)))
                .containsExactly(Access.READ, Access.KEEP);
        assertThat(table.isAvailable(A, KEY, Access.WRITE)).isFalse();
        assertThat(table.isAvailable(B, KEY, Access.WRITE)).isTrue();
    }

    @Test
    void aReaderDoesNotPassAWaitingWriter() {
        table.tryLock(A, KEY, Access.READ);
        table.enqueue(B, KEY, Access.WRITE);
        assertThat(table.tryLock(C, KEY, Access.READ)).isFalse();
    }

    @Test
    void aWriterThatLeavesTheQueueLetsTheReadersBehindItIn() {
        table.tryLock(A, KEY, Access.READ);
        table.enqueue(B, KEY, Access.WRITE);
        table.enqueue(C, KEY, Access.READ);
        table.releaseAll(B);
        assertThat(table.pollGranted()).isEqualTo(C);
    }

    @Test
    void aHolderGetsStrongerAccessBeforeThoseWhoWaitForIt() {
        table.tryLock(A, KEY, Access.READ);
        table.tryLock(B, KEY, Access.READ);
        table.enqueue(C, KEY, Access.WRITE);
        table.enqueue(A, KEY, Access.WRITE);
        table.releaseAll(B);
        assertThat(table.holds(A, KEY, Access.WRITE)).isTrue();
    }

    @Test
    void writersOfRowsShareAShardWithEachOtherButNotWithAScan() {
        assertThat(table.tryLock(A, LockTable.WHOLE_SHARD, Access.WRITE_SOME)).isTrue();
        assertThat(table.tryLock(B, LockTable.WHOLE_SHARD, Access.WRITE_SOME)).isTrue();
        assertThat(table.tryLock(C, LockTable.WHOLE_SHARD, Access.READ)).isFalse();
        table.releaseAll(A);
        table.releaseAll(B);
        assertThat(table.size()).isZero();
    }

    @Test
    void aHolderOrWaiterWithoutALeaseBreaksAnInvariant() {
        table.tryLock(A, KEY, Access.WRITE);
        table.enqueue(B, KEY, Access.WRITE);
        table.checkInvariants(Set.of(A, B));
        assertThatThrownBy(() -> table.checkInvariants(Set.of(B)))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessageContaining("a holder of locks has no lease");
        assertThatThrownBy(() -> table.checkInvariants(Set.of(A)))
                .hasMessageContaining("a waiter has no lease");
    }

    @Test
    void aGrantThatNobodyTakesBreaksAnInvariant() {
        table.tryLock(A, KEY, Access.WRITE);
        table.enqueue(B, KEY, Access.WRITE);
        table.releaseAll(A);
        assertThatThrownBy(() -> table.checkInvariants(Set.of(B)))
                .hasMessageContaining("ended unnoticed");
        table.pollGranted();
        table.checkInvariants(Set.of(B));
    }
}
