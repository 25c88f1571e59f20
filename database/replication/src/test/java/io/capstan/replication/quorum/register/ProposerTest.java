package io.capstan.replication.quorum.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.message.QuorumMessage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposerTest {
    private final ReplicaHarness replica = new ReplicaHarness(2, Map.of("conditional", "on"));

    private List<QuorumMessage> sent() {
        return replica.takeSent().stream().map(ReplicaHarness.SentMessage::message).toList();
    }

    @Test
    void aReadProposesItsValueAgainOnFullDisks() {
        QuorumMessage.Write copied = replica.write(1, 1);
        replica.advance(10);
        replica.fillDisk();
        replica.request(
                replica.readRequest(Bytes.utf8("k1"), Consistency.LINEARIZABLE, VectorClock.EMPTY));
        var acceptor = new ReplicaHarness(3, Map.of("conditional", "on"));
        acceptor.fillDisk();
        for (int round = 0; round < 10; round++) {
            replica.sync();
            for (ReplicaHarness.SentMessage each : replica.takeSent()) {
                if (each.message() instanceof QuorumMessage.Prepare prepare)
                    replica.receive(
                            each.to(),
                            new QuorumMessage.Promise(
                                    prepare.correlationId(), copied.merge().rows(), false));
                else if (each.message() instanceof QuorumMessage.Accept accept)
                    acceptor.receive(2, accept);
            }
            replica.advance(10);
            replica.fire(new Timer("patience"));
        }
        acceptor.sync();
        assertThat(acceptor.takeSent())
                .anyMatch(each -> each.message() instanceof QuorumMessage.AcceptAck);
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
