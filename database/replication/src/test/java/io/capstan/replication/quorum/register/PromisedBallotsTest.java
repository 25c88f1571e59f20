package io.capstan.replication.quorum.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import org.junit.jupiter.api.Test;

class PromisedBallotsTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private long durable;
    private final PromisedBallots promises = new PromisedBallots(at(10), () -> durable);

    @Test
    void aBallotIsPromisedOnce() {
        assertThat(promises.promise(KEY, at(20))).isTrue();
        assertThat(promises.promise(KEY, at(20))).isFalse();
        assertThat(promises.promise(KEY, at(19))).isFalse();
        assertThat(promises.promise(KEY, at(21))).isTrue();
    }

    @Test
    void nothingBelowAPromiseIsAccepted() {
        promises.promise(KEY, at(20));
        assertThat(promises.allows(KEY, at(19))).isFalse();
        assertThat(promises.allows(KEY, at(20))).isTrue();
    }

    /// After a restart the individual promises are unknown.
    @Test
    void everythingUpToTheFloorCountsAsPromisedAfterARestart() {
        assertThat(promises.promise(KEY, at(10))).isFalse();
        assertThat(promises.allows(KEY, at(9))).isFalse();
        assertThat(promises.promise(KEY, at(11))).isTrue();
    }

    @Test
    void anEvictedPromiseStillHolds() {
        promises.promise(KEY, at(500));
        for (int i = 0; i < PromisedBallots.MAX_KEYS; i++)
            promises.promise(Bytes.utf8("o" + i), at(100));
        assertThat(promises.promised(KEY)).isEqualTo(at(500));
        assertThat(promises.promise(KEY, at(500))).isFalse();
    }

    /// A proposer must learn of every version accepted before its ballot, durable or not.
    @Test
    void anAcceptedVersionIsNotEvictedBeforeItIsDurable() {
        promises.accepted(KEY, at(20), 7);
        for (int i = 0; i < PromisedBallots.MAX_KEYS; i++)
            promises.promise(Bytes.utf8("o" + i), at(100));
        assertThat(promises.visibleFrom(KEY)).isEqualTo(7);
        assertThat(promises.hasAccepted(KEY, at(20))).isTrue();
    }

    private static HybridTime at(long millis) {
        return HybridTime.ofMillis(millis);
    }
}
