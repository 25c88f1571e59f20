package io.capstan.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeenFramesTest {
    private final SeenFrames seen = new SeenFrames();

    @Test
    void aFrameIsNewOnlyOnceInAnyOrder() {
        seen.acceptsIncarnation(1);

        assertThat(seen.isNew(5)).isTrue();
        assertThat(seen.isNew(3)).isTrue();
        assertThat(seen.isNew(5)).isFalse();
        assertThat(seen.isNew(3)).isFalse();
    }

    @Test
    void framesOlderThanTheMemoryCountAsSeen() {
        seen.acceptsIncarnation(1);
        for (int lamport = 1; lamport <= 2 * SeenFrames.REMEMBERED; lamport++) seen.isNew(lamport);

        assertThat(seen.isNew(1)).isFalse();
        assertThat(seen.isNew(0)).isFalse();
    }

    @Test
    void anOlderIncarnationIsRejectedAndANewerOneResets() {
        assertThat(seen.acceptsIncarnation(2)).isTrue();
        seen.isNew(9);

        assertThat(seen.acceptsIncarnation(1)).isFalse();
        assertThat(seen.acceptsIncarnation(3)).isTrue();
        assertThat(seen.isNew(9)).isTrue();
    }
}
