package io.capstan.node.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.time.HybridTime;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalRequestsTest {

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private final TestNode n1 = world.node("n1");
    private final List<NodeOutcome> outcomes = new ArrayList<>();

    private NodeOutcome ask(Request request, HybridTime seen) {
        n1.host()
                .requestPort()
                .submit(
                        new RequestPort.Call(request, 5_000, seen, "ann", false, false),
                        (_, outcome) -> outcomes.add(outcome));
        world.runUntil("an answer", () -> !outcomes.isEmpty());
        n1.host().requestPort().close(request.origin());
        return outcomes.removeFirst();
    }

    private Request put() {
        world.awaitCatalog();
        return client.putRequest(client.createTable(n1, "carts", TestCluster.policy(1)), "k", "v");
    }

    @Test
    void aWriteComesAfterWhatItsSenderHasSeenAndItsRepetitionWritesNothing() {
        Request put = put();
        HybridTime seen = n1.host().requestPort().time().plusMillis(200);

        Outcome.Done done = (Outcome.Done) ask(put, seen);
        assertThat(done.stamp()).isGreaterThan(seen);
        world.client().put(n1, put.table(), "k", "later");
        assertThat(ask(put, seen)).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(n1, put.table(), "k")).isEqualTo("later");
    }

    @Test
    void beingChargedToAUserDoesNotPassTheAccessCheck() {
        Request put = put();
        Refusal denied = new Refusal(ErrorCode.PERMISSION_DENIED, "no");
        n1.host().restrictClients((_, _) -> Optional.of(denied));

        assertThat(ask(put, HybridTime.ZERO)).isEqualTo(denied);
    }
}
