package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Map;
import io.capstan.core.request.Mutation;
import org.junit.jupiter.params.ParameterizedTest;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.replication.quorum.ReplicaHarness;
import org.junit.jupiter.params.provider.ValueSource;
import static org.assertj.core.api.Assertions.assertThat;

class ProposerTest {
    private final ReplicaHarness replica = new ReplicaHarness(2, Map.of("conditional", "on"));

    private List<QuorumMessage> sent() {
        return replica.takeSent().stream().map(ReplicaHarness.SentMessage::message).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noProposalIgnoresAVersionThatArrivedAfterTheLookup(boolean arrives) {
        QuorumMessage.Write copied = replica.write(1, 1);
        replica.advance(10);
        replica.request(
                replica.writeRequest(
                        ReplicaCount.AS_TABLE,
                        new Mutation.Put(Bytes.utf8("k1"), Bytes.utf8("v"))));
        replica.sync();
        QuorumMessage.Prepare prepare = (QuorumMessage.Prepare) sent().getLast();
        if (arrives) replica.receive(1, copied);
        replica.sync();
        replica.receive(3, new QuorumMessage.Promise(prepare.correlationId(), List.of(), false));
        assertThat(sent().stream().noneMatch(QuorumMessage.Accept.class::isInstance))
                .isEqualTo(arrives);
    }
}
