package io.capstan.verify.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TransferHistoryTest {
    private final TransferHistory history = new TransferHistory();

    private void commit(long earlier, long nanos) {
        history.observed(List.of(earlier, earlier));
        history.acknowledged(nanos);
    }

    @Test
    void anUnknownTransferMayTakeEffectOrNot() {
        history.outcomeUnknown();
        commit(0, 1);
        history.outcomeUnknown();
        commit(2, 2);
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void anUnknownTransferDoesNotHideALostOne() {
        commit(0, 1);
        history.observed(List.of(0L, 0L));
        history.outcomeUnknown();
        commit(1, 2);
        assertThat(history.violation().orElseThrow()).contains("only 0 are left");
    }

    @Test
    void aRefusedTransferMustNotTakeEffect() {
        commit(1, 1);
        assertThat(history.violation().orElseThrow()).contains("at most 0");
    }

    @Test
    void aTransferMustReachAllShardsOrNone() {
        history.outcomeUnknown();
        history.observed(List.of(1L, 0L));
        history.acknowledged(1);
        assertThat(history.violation().orElseThrow()).contains("different numbers");
    }

    @Test
    void gapsAtTheEdgesOfAFaultCountAsFarAsTheyLieInIt() {
        commit(0, 10);
        commit(1, 14);
        assertThat(history.longestGap(3, 15)).hasNanos(7);
        assertThat(history.longestGap(9, 15)).hasNanos(4);
        assertThat(history.longestGap(9, 30)).hasNanos(16);
        assertThat(history.longestGap(20, 30)).hasNanos(10);
    }
}
