package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WriteOrderTest {
    private static final Bytes OTHER = Bytes.utf8("other");

    private final FakeNode node = FakeNode.withThree();

    private void put(Bytes key, String value) {
        node.submit(Requests.put(key, Bytes.utf8(value)));
    }

    private static String value(SentRequest sent) {
        Command.ConditionalWrite write = (Command.ConditionalWrite) sent.request().operation();
        return ((Mutation.Put) write.mutations().getFirst()).value().utf8();
    }

    private static List<String> values(List<SentRequest> sent) {
        return sent.stream().map(WriteOrderTest::value).toList();
    }

    @Test
    void theNextWriteOfARowIsSentWhenTheOneBeforeIsOver() {
        put(FakeNode.KEY, "a");
        put(FakeNode.KEY, "b");
        node.submit(Requests.compareAndSet(FakeNode.KEY, Optional.empty(), Bytes.utf8("c")));
        for (String expected : List.of("a", "b", "c")) {
            SentRequest sent = node.onlySent();
            assertThat(value(sent)).isEqualTo(expected);
            node.answer(sent, FakeNode.DONE);
        }
    }

    @Test
    void writesOfOtherRowsAndReadsDoNotWait() {
        put(FakeNode.KEY, "a");
        put(FakeNode.KEY, "b");
        put(OTHER, "c");
        node.submit(Requests.get(FakeNode.KEY));
        assertThat(node.sent()).hasSize(3);
    }

    @Test
    void aCommandOfSeveralRowsWaitsForAllOfThem() {
        put(FakeNode.KEY, "a");
        put(OTHER, "b");
        node.submit(
                Requests.operation(
                        List.of(),
                        List.of(
                                new Mutation.Put(OTHER, Bytes.utf8("both")),
                                new Mutation.Put(FakeNode.KEY, Bytes.utf8("both")))));
        put(OTHER, "c");
        List<SentRequest> first = node.sent();
        assertThat(values(first)).containsExactly("a", "b");
        node.answer(first.get(1), FakeNode.DONE);
        assertThat(node.sent()).isEmpty();
        node.answer(first.get(0), FakeNode.DONE);
        SentRequest both = node.onlySent();
        assertThat(value(both)).isEqualTo("both");
        node.answer(both, FakeNode.DONE);
        assertThat(value(node.onlySent())).isEqualTo("c");
    }

    @Test
    void aWriteThatExpiresWhileItWaitsLetsTheNextOnePass() {
        put(FakeNode.KEY, "a");
        node.submit(Requests.put(FakeNode.KEY, Bytes.utf8("late")), Duration.ofMillis(100));
        put(FakeNode.KEY, "c");
        SentRequest first = node.onlySent();
        node.advance(Duration.ofMillis(100));
        assertThat(node.onlyOutcome()).isInstanceOf(Refusal.class);
        node.answer(first, FakeNode.DONE);
        assertThat(value(node.onlySent())).isEqualTo("c");
    }

    /// The shard refuses a number below the lowest that is awaited.
    @Test
    void afterAnUnknownWriteTheNextOneForbidsItToComeLater() {
        put(OTHER, "a");
        put(FakeNode.KEY, "b");
        List<SentRequest> sent = node.sent();
        becomesUnknown(sent.get(1));
        put(FakeNode.KEY, "c");
        assertThat(node.sent()).isEmpty();
        node.answer(sent.get(0), FakeNode.DONE);
        SentRequest next = node.onlySent();
        assertThat(value(next)).isEqualTo("c");
        assertThat(next.request().tag().lowestAwaited())
                .isGreaterThan(sent.get(1).request().id().number());
    }

    /// The shard refuses a command whose expiry is over by its own clock.
    @Test
    void afterTheExpiryOfAnUnknownWriteTheNextOneBringsThatTimeAlong() {
        node.submit(Requests.put(OTHER, Bytes.utf8("slow")), Duration.ofMinutes(10));
        put(FakeNode.KEY, "b");
        SentRequest unknown = node.sent().get(1);
        becomesUnknown(unknown);
        put(FakeNode.KEY, "c");
        node.session.elapsed(unknown.request().tag().expiry().millis() * 1_000_000);
        var frames = node.session.drainFrames();
        assertThat(frames)
                .isNotEmpty()
                .allSatisfy(frame ->
                        assertThat(FakeNode.header(frame).hybrid())
                                .isGreaterThanOrEqualTo(unknown.request().tag().expiry()));
    }

    /// One attempt has no answer, another one is refused for good.
    private void becomesUnknown(SentRequest first) {
        node.session.connectionLost(first.to(), node.now);
        node.toNextTimer();
        while (node.session.drainResults().isEmpty()) {
            for (SentRequest again : node.sent())
                if (again.request().id().equals(first.request().id()))
                    node.answer(again, FakeNode.refused(ErrorCode.DISK_FULL));
            if (node.session.unfinished() > 1) node.toNextTimer();
        }
    }
}
