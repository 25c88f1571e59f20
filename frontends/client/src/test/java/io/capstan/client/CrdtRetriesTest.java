package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rows forget an update early if its client says that it was sent once.
class CrdtRetriesTest {
    private final FakeNode node = FakeNode.withThree();

    private SentRequest increment() {
        node.submit(
                Requests.operation(
                        List.of(), List.of(CrdtUpdate.increment(1).toPut(FakeNode.KEY))));
        return node.onlySent();
    }

    private static long lastRetried(SentRequest sent) {
        var write = (Command.ConditionalWrite) sent.request().operation();
        return write.mutations().getFirst().context().longAt(1);
    }

    @Test
    void anUpdateThatWasSentOnceIsConfirmed() {
        node.answer(increment(), FakeNode.DONE);
        assertThat(lastRetried(increment())).isZero();
    }

    @Test
    void anUpdateThatTheRouterHasRetriedIsNot() {
        node.answer(
                increment(),
                ((Outcome.Done) FakeNode.DONE).withResult(new Result.WrittenByRetry()));
        assertThat(node.onlyOutcome()).isEqualTo(FakeNode.DONE);
        assertThat(lastRetried(increment())).isEqualTo(1);
    }

    @Test
    void anUpdateThatTheClientHasRetriedIsNot() {
        node.answer(increment(), new Outcome.Unknown("no answer"));
        node.toNextTimer();
        node.answer(node.onlySent(), FakeNode.DONE);
        assertThat(lastRetried(increment())).isEqualTo(1);
    }
}
