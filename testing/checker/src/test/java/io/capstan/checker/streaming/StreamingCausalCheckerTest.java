package io.capstan.checker.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.history.Value;
import org.junit.jupiter.api.Test;

class StreamingCausalCheckerTest {
    private static final Value POST = Value.of("post");
    private static final Value REPLY = Value.of("reply");
    private static final long FIRST = StreamingSessionChecker.NO_VERSION;

    private final StreamingCausalChecker causal = new StreamingCausalChecker();

    /// Session 1 writes a post, session 2 reads it and replies.
    private void writePostAndReply() {
        causal.writeInvoked(1, POST, Value.of("hello"));
        causal.writeAcknowledged(1, POST, 10);
        causal.read(2, POST, Value.of("hello"), 10, FIRST);
        causal.writeInvoked(2, REPLY, Value.of("hi"));
        causal.writeAcknowledged(2, REPLY, 11);
    }

    @Test
    void aSessionThatReadAReplyMustFindThePost() {
        writePostAndReply();
        assertThat(causal.requiredVersion(3, POST)).isEqualTo(FIRST);
        causal.read(3, REPLY, Value.of("hi"), 11, FIRST);
        assertThat(causal.requiredVersion(3, POST)).isEqualTo(10);
        assertThat(
                        causal.read(3, POST, Value.nil(), FIRST, causal.requiredVersion(3, POST))
                                .orElseThrow())
                .hasToString(
                        "key \"post\": session 3 read nothing, although what it had seen before"
                                + " depends on version 10. That breaks causal consistency.");
    }

    @Test
    void aReadDependsOnWhatItsSessionKnewAtInvocation() {
        writePostAndReply();
        long before = causal.requiredVersion(3, POST);
        causal.read(3, REPLY, Value.of("hi"), 11, FIRST);
        assertThat(causal.read(3, POST, Value.nil(), FIRST, before)).isEmpty();
    }

    /// Another session may read the write before its writer receives the acknowledgement.
    @Test
    void aWriteDependsOnWhatItsSessionKnewAtInvocation() {
        causal.writeInvoked(1, REPLY, Value.of("early"));
        causal.read(1, POST, Value.of("hello"), 10, FIRST);
        causal.read(2, REPLY, Value.of("early"), 5, FIRST);
        assertThat(causal.requiredVersion(2, POST)).isEqualTo(FIRST);
    }
}
