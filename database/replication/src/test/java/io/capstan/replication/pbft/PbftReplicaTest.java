package io.capstan.replication.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.Digests;
import io.capstan.core.keys.Lie;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.wire.CommandCodec;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.pbft.message.Authenticator;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.PayloadCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests a group of four, of which `r2` is the first primary and `r3` the second.
final class PbftReplicaTest {
    private final TestGroup group = new TestGroup();

    private PrePrepare firstBatch(Command command, long millisAhead) {
        return new PrePrepare(
                1,
                0,
                Batch.of(
                        1,
                        Checkpoint.start(TestGroup.SHARD).digest(),
                        group.now().hybrid().plusMillis(millisAhead),
                        0,
                        List.of(CommandCodec.INSTANCE.encode(command)),
                        List.of(),
                        Optional.empty()));
    }

    private boolean hasAccepted(int replica) {
        return group.sent.stream()
                .anyMatch(sent ->
                        sent.from() == replica
                                && sent.payload() instanceof Votes votes
                                && votes.accepted().last() > 0);
    }

    private static boolean isCommit(Payload payload) {
        return payload instanceof Votes votes && (votes.prepared() > votes.committed().last());
    }

    private void assertApplied(List<Command> commands, int... replicas) {
        for (int replica : replicas)
            assertThat(group.member(replica).applied).as("r" + replica).isEqualTo(commands);
    }

    private List<Command> write(int count) {
        return new ArrayList<>(Stream.generate(group::write).limit(count).toList());
    }

    @Test
    void allApplyTheSameOrderAndThenSetNoTimers() {
        List<Command> commands = write(3 * Slots.WINDOW);
        assertApplied(commands, 1, 2, 3, 4);
        group.run(12_000);
        assertThat(group.members)
                .noneMatch(TestMember::hasTimers)
                .allMatch(member -> member.view() == 0);
    }

    @Test
    void aVoteIsNotSentBeforeItIsDurable() {
        group.member(1).isDiskStalled = true;
        group.write();
        assertThat(hasAccepted(1)).isFalse();
        assertThat(hasAccepted(3)).isTrue();
    }

    @Test
    void aWriteThroughAVoterCostsOneProposalAndTwoRoundsOfVotes() {
        group.router = new NodeId(4);
        group.sent.clear();

        assertApplied(write(1), 1, 2, 3, 4);
        assertThat(group.sent)
                .hasSizeLessThanOrEqualTo(3 + 2 * 4 * 3)
                .noneMatch(sent -> sent.payload() instanceof Payload.Received);
    }

    @Test
    void anInventedCommandIsNotAccepted() {
        group.deliver(2, 1, firstBatch(group.command(), 0));
        group.run(200);
        assertThat(hasAccepted(1)).isFalse();
    }

    @Test
    void aStampMustFitTheClock() {
        Command command = group.command();
        for (int backup : List.of(1, 3, 4)) group.request(backup, command);
        group.lose(_ -> true);
        group.deliver(2, 1, firstBatch(command, 60_000));
        group.deliver(2, 3, firstBatch(command, -60_000));
        group.deliver(2, 4, firstBatch(command, 0));
        group.run(0);
        assertThat(List.of(hasAccepted(1), hasAccepted(3), hasAccepted(4)))
                .containsExactly(false, false, true);
    }

    @Test
    void aBackupWithoutTheRequestFollowsAnHonestOne() {
        group.lose(sent -> sent.from() == 4);
        Command command = group.command();
        group.request(2, command);
        group.request(3, command);
        group.run(0);
        assertApplied(List.of(command), 1, 2, 3);
    }

    @Test
    void aRequestThatOnlyThePrimaryHasHoldsUpNoOther() {
        group.request(2, group.command());
        List<Command> others = write(2);
        assertApplied(others, 1, 2, 3, 4);
        group.run(4_000);
        assertThat(group.member(2).replies).singleElement().isInstanceOf(Outcome.Unknown.class);
        assertThat(group.members).allMatch(member -> member.view() == 0);
    }

    @Test
    void aRequestThatOnlyBackupsHaveIsForwarded() {
        Command command = group.command();
        group.request(1, command);
        group.request(3, command);
        group.run(2_000);
        assertApplied(List.of(command), 1, 2, 3, 4);
        assertThat(group.members).allMatch(member -> member.view() == 0);
    }

    @Test
    void oneBackupCannotForwardAnInventedRequest() {
        Bytes command = CommandCodec.INSTANCE.encode(group.command());
        group.deliver(4, 2, new Payload.Received(List.of(Batch.digestOfCommand(command))));
        group.deliver(4, 2, new Payload.Forwarded(List.of(command), List.of()));
        group.run(200);
        assertThat(hasAccepted(2)).isFalse();
    }

    @Test
    void aBatchIsAcceptedAlthoughEachBackupLacksOneOfItsRequests() {
        List<Command> commands = List.of(group.command(), group.command());
        for (Command command : commands) group.request(2, command);
        group.request(1, commands.getFirst());
        group.request(3, commands.getLast());
        group.run(600);
        assertApplied(commands, 1, 2, 3, 4);
    }

    @Test
    void aCommandThatIsOrderedAsAReadStillWaits() {
        Command command = group.command();
        for (int backup : List.of(1, 3, 4)) group.request(backup, command);
        group.lose(sent -> sent.from() == 2 || sent.to() == 2);
        Batch real = firstBatch(command, 0).batch();
        Batch disguised =
                Batch.of(
                        1,
                        real.parent(),
                        real.stamp(),
                        0,
                        List.of(),
                        real.requests(),
                        Optional.empty());
        for (int backup : List.of(1, 3, 4))
            group.deliver(2, backup, new PrePrepare(1, 0, disguised));
        group.run(2_000);
        assertApplied(List.of(command), 1, 3, 4);
    }

    @Test
    void aSilentPrimaryIsSuspectedWhileRequestsComeAndGo() {
        for (int i = 0; i < 15; i++) {
            boolean losesSuspicions = i < 10;
            group.lose(sent ->
                    sent.from() == 2
                            || sent.to() == 2
                            || (losesSuspicions && sent.payload() instanceof Suspect));
            group.write();
            group.run(400);
        }
        assertThat(group.member(3).replica.status().isLeader()).isTrue();
    }

    /// The liar `r2` lets only `r1` commit, and tells the others that it is ahead of them.
    @Test
    void replicasThatCannotCatchUpChangeTheView() {
        group.lose(sent ->
                (sent.from() == 2
                                && sent.to() != 1
                                && sent.payload() instanceof Votes votes
                                && votes.prepared() > 0)
                        || (sent.to() == 4 && !(sent.payload() instanceof Votes)));
        Command command = group.write();
        assertApplied(List.of(command), 1);
        group.lose(sent -> sent.from() == 2 || sent.to() == 2);
        Chain invented = new Chain(9, List.of(Digests.sha256(Bytes.EMPTY)));
        for (int backup : List.of(3, 4))
            group.deliver(2, backup, new Votes(1, 0, true, 0, invented, Chain.EMPTY, 0, false));
        group.run(4_000);
        assertApplied(List.of(command), 3, 4);
    }

    @Test
    void anEquivocatingPrimaryIsAccusedAndSplitsNobody() {
        group.network =
                sent ->
                        Optional.of(
                                sent.to() == 1 && sent.payload() instanceof PrePrepare real
                                        ? firstBatch(
                                                CommandCodec.INSTANCE.decode(
                                                        real.batch().commands().getFirst()),
                                                -1)
                                        : sent.payload());
        Command command = group.write();
        group.run(500);
        assertApplied(List.of(command), 1, 3, 4);
        assertThat(group.member(1).events)
                .contains(new ActorEvent.LieDetected(new NodeId(2), Lie.EQUIVOCATION));
    }

    @Test
    void whatOneReplicaHasCommittedSurvivesRestartsAndAViewChange() {
        group.lose(sent ->
                (sent.from() == 2
                                && sent.payload() instanceof Votes votes
                                && votes.committed().last() > 0)
                        || (sent.to() != 2 && isCommit(sent.payload())));
        Command command = group.write();
        assertApplied(List.of(command), 2);
        assertApplied(List.of(), 1, 3, 4);
        group.lose(sent ->
                sent.from() == 2
                        || sent.to() == 2
                        || (sent.payload() instanceof Votes votes && votes.view() == 0));
        group.members.forEach(TestMember::restart);
        group.run(2_000);
        assertThat(group.member(3).replica.status().isLeader()).isTrue();
        assertApplied(List.of(command), 1, 3, 4);
    }

    @Test
    void aReportThatWasPassedOnNeedsItsSignature() {
        group.lose(sent -> sent.from() == 2 || sent.to() == 2 || sent.payload() instanceof NewView);
        group.write();
        group.run(1_600);
        NewView real =
                group.sent.stream()
                        .map(TestGroup.Sent::payload)
                        .filter(NewView.class::isInstance)
                        .map(NewView.class::cast)
                        .findFirst()
                        .orElseThrow();
        List<ViewChange> unsigned =
                real.viewChanges().stream().map(each -> each.withSignature(Bytes.EMPTY)).toList();

        group.lose(_ -> true);
        group.deliver(3, 1, new NewView(1, 1, unsigned));
        group.deliver(3, 2, real);
        group.run(0);

        assertThat(group.member(1).replica.status().role()).isEqualTo(ReplicaRole.CANDIDATE);
        assertThat(group.member(2).replica.status().role()).isEqualTo(ReplicaRole.FOLLOWER);
        assertThat(group.member(2).view()).isEqualTo(1);
    }

    @Test
    void aTransferMakesItsTargetThePrimary() {
        for (int replica = 1; replica <= 4; replica++) group.transfer(replica, 1);
        group.run(0);

        assertThat(group.member(1).replica.status().isLeader()).isTrue();
        assertThat(group.member(3).replies).singleElement().isInstanceOf(Outcome.Done.class);
    }

    @Test
    void twoTransfersDoNotRaceThroughTheViews() {
        for (int replica = 1; replica <= 4; replica++)
            group.transfer(replica, replica <= 2 ? 3 : 1);
        group.run(3_000);

        assertThat(group.members).allMatch(member -> member.view() == 3);
        assertApplied(write(1), 1, 2, 3, 4);
    }

    @Test
    void aReplicaCountsAgainAfterOneFalseMessage() {
        group.deliver(4, 1, new Votes(9, 9, true, 0, Chain.EMPTY, Chain.EMPTY, 0, false));
        group.lose(sent -> sent.from() == 3 || sent.to() == 3);
        group.run(5_000);

        assertApplied(write(1), 1, 2, 4);
    }

    @Test
    void oneLiarCannotDeposeThePrimary() {
        for (int replica : List.of(1, 2, 3)) {
            group.deliver(4, replica, new Suspect(1, 9));
            group.deliver(
                    4, replica, new Votes(1, 9, true, 99, Chain.EMPTY, Chain.EMPTY, 99, false));
        }
        group.run(2_000);
        assertThat(group.members).allMatch(member -> member.view() == 0);
    }

    @Test
    void aSlowPrimaryIsReplacedBeforeAnyTimeout() {
        for (int i = 0; i < 6; i++) {
            Command command = group.command();
            group.lose(sent -> sent.payload() instanceof Payload.Forwarded);
            for (int backup : List.of(1, 3, 4)) group.request(backup, command);
            group.run(500);
            group.request(2, command);
            group.run(0);
            if (group.member(1).view() > 0) break;
        }
        assertThat(group.member(1).applied).hasSizeGreaterThan(2);
        assertThat(group.member(3).replica.status().isLeader()).isTrue();
    }

    @Test
    void aCorruptSnapshotIsRejectedAndItsSenderAccused() {
        group.lose(sent -> sent.to() == 4 || sent.from() == 4);
        List<Command> commands = write(20);
        group.network =
                sent ->
                        Optional.of(
                                sent.from() == 1 && sent.payload() instanceof SnapshotReply reply
                                        ? corrupted(reply)
                                        : sent.payload());
        group.run(1_000);
        assertApplied(commands, 4);
        assertThat(group.member(4).events)
                .contains(new ActorEvent.LieDetected(new NodeId(1), Lie.CORRUPT_SNAPSHOT));
    }

    private static Payload corrupted(SnapshotReply reply) {
        SnapshotChunk real = reply.chunk().orElseThrow();
        return SnapshotReply.of(
                reply.checkpoint(),
                new SnapshotChunk(
                        real.index(), 1, real.descriptor(), 0, true, Bytes.wrap(new byte[1])),
                true);
    }

    /// Only `r1` has executed the last batch, so no two replicas can vouch for one state.
    @Test
    void aReplicaWithoutTheStateHelpsTheOthersToReachTheSameOne() {
        group.lose(sent -> sent.to() == 4 || sent.from() == 4);
        List<Command> commands = write(20);
        group.lose(sent ->
                sent.to() == 4
                        || sent.from() == 4
                        || (sent.from() == 2 && sent.to() == 3 && isCommit(sent.payload())));
        commands.add(group.write());
        assertThat(group.member(3).applied).hasSize(20);
        group.lose(sent -> sent.to() == 2 || sent.from() == 2);
        group.run(15_000);
        assertApplied(commands, 1, 3, 4);
    }

    @Test
    void damagedMessagesOfOnePeerDoNoHarm() {
        write(3);
        List<Payload> real = group.sent.stream().map(TestGroup.Sent::payload).toList();
        Randomness random = new Randomness(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes =
                    PayloadCodec.INSTANCE
                            .encode(random.pick(i % 2 == 0 ? real : PayloadCodecTest.SAMPLES))
                            .toArray();
            bytes[random.below(Math.min(bytes.length, random.nextBoolean() ? 8 : 999))] =
                    (byte) random.below(random.nextBoolean() ? 4 : 256);
            group.deliver(
                    4,
                    1 + random.below(3),
                    new Authenticator.Encoded(
                            Bytes.wrap(bytes), Digests.sha256(Bytes.wrap(bytes))));
            group.run(0);
        }
        Command last = group.write();
        assertThat(group.members.subList(0, 3))
                .allMatch(member -> member.applied.size() == 4 && member.applied.contains(last));
    }
}
