package io.capstan.replication.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.wire.CommandCodec;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Payload;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The node of a lying replica also routes requests, and so can send any of them to any replica.
final class LyingRouterTest {
    private final TestGroup group = new TestGroup();

    @Test
    void requestsThatOnlyOneHonestReplicaHasStallTheShardOnlyOnce() {
        group.lose(sent -> sent.from() == 4);
        for (int round = 0; round < 40; round++) {
            sendEachAnotherRequest();
            group.router = new NodeId(1);
            Command honest = group.write();
            group.run(200);

            if (round >= 20) assertThat(group.member(1).applied).contains(honest);
        }
    }

    private void sendEachAnotherRequest() {
        group.router = new NodeId(4);
        for (int honest = 1; honest <= 3; honest++) {
            Command command = group.command();
            group.request(honest, command);
            group.deliver(
                    4,
                    honest,
                    new Payload.Received(
                            List.of(Batch.digestOfCommand(CommandCodec.INSTANCE.encode(command)))));
        }
    }

    @Test
    void aReadIsNotAnsweredAtThePlaceOfAnEarlierOneWithItsId() {
        Query get = new Query.Get(List.of(Bytes.utf8("k")));
        RequestTag real = group.command().tag();
        RequestTag forged = new RequestTag(real.id(), 1, group.now().hybrid());
        group.lose(sent -> sent.to() == 1);
        for (int replica = 1; replica <= 4; replica++) group.request(replica, forged, get);
        group.run(0);
        Command acknowledged = group.write();

        group.request(1, real, get);
        group.lose(_ -> false);
        group.run(1_000);

        assertThat(group.member(1).applied).containsExactly(acknowledged);
        assertThat(group.member(1).answeredQueries).isEmpty();
    }

    @Test
    void quickBatchesDoNotExcuseAPrimaryThatHoldsOtherRequestsBack() {
        group.lose(sent -> sent.payload() instanceof Payload.Forwarded);
        for (int round = 0; round < 6 && group.member(1).view() == 0; round++) {
            Command held = group.command();
            for (int backup : List.of(1, 3, 4)) group.request(backup, held);
            group.run(900);
            group.request(2, held);
            for (int quick = 0; quick < 5; quick++) group.write();
        }

        assertThat(group.member(1).view()).isPositive();
    }

    @Test
    void noRequestLeavesFewerVotersThanTheTableHasReplicas() {
        TestGroup seven = new TestGroup(7);
        RequestTag tag = seven.command().tag();
        List<MemberChange> removals =
                Stream.of(5, 6, 7)
                        .<MemberChange>map(id -> new MemberChange.Remove(new ReplicaId(id)))
                        .toList();

        for (int replica = 1; replica <= 7; replica++)
            seven.request(replica, tag, new AdminOperation.ChangeMembers(1, removals));
        seven.run(1_000);

        assertThat(seven.member(1).replies).singleElement().asString().contains("needs 7 voters");
    }
}
