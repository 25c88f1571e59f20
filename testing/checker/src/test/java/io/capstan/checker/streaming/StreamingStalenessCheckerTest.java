package io.capstan.checker.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.history.Value;
import org.junit.jupiter.api.Test;

class StreamingStalenessCheckerTest {
    private static final Value X = Value.of("x");

    private final StreamingStalenessChecker bounded = new StreamingStalenessChecker(10);

    @Test
    void aReadMustFindWritesOlderThanItsBound() {
        bounded.writeAcknowledged(X, 1, 100);
        bounded.writeAcknowledged(X, 2, 200);
        assertThat(bounded.read(1, X, 1, 260, 50)).isEmpty();
        assertThat(bounded.read(1, X, 2, 261, 50)).isEmpty();
        assertThat(bounded.read(1, X, 1, 261, 50).orElseThrow())
                .hasToString(
                        "key \"x\": session 1 read version 1, although version 2 had been"
                                + " acknowledged 61 ns before the read began. That breaks a"
                                + " staleness of at most 50 ns.");
        assertThat(bounded.read(1, X, 1, 261, 51)).isEmpty();
    }

    @Test
    void anOlderVersionAcknowledgedLaterChangesNothing() {
        bounded.writeAcknowledged(X, 9, 100);
        bounded.writeAcknowledged(X, 3, 200);
        assertThat(bounded.read(1, X, 9, 1000, 0)).isEmpty();
        assertThat(bounded.read(1, X, 3, 1000, 0)).isPresent();
    }

    @Test
    void anEmptyReadIsAViolationOnceAWriteWasAcknowledged() {
        assertThat(bounded.read(1, X, StreamingSessionChecker.NO_VERSION, 1000, 0)).isEmpty();
        bounded.writeAcknowledged(X, 1, 100);
        assertThat(bounded.read(1, X, StreamingSessionChecker.NO_VERSION, 1000, 0)).isPresent();
    }

    @Test
    void readsOlderThanTheRememberedVersionsAreNotChecked() {
        for (int i = 0; i <= StreamingStalenessChecker.MAX_VERSIONS; i++) {
            bounded.writeAcknowledged(X, i, 100L * i);
        }
        assertThat(bounded.read(1, X, -1, 50, 0)).isEmpty();
        assertThat(bounded.read(1, X, 1, 350, 0)).isPresent();
    }
}
