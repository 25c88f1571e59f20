package io.capstan.replication.quorum.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.merge.MutationHeader;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.ThreeReplicas;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.ReplicaFrontier;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which replicas a read waits for, and which it skips.
class ReadCoordinatorTest {
    private static final Mutation.Put PUT = new Mutation.Put(Bytes.utf8("k"), Bytes.utf8("v"));

    @ParameterizedTest
    @CsvSource({"on, read with consistency=eventual", "off, ask for fewer replicas"})
    void aMinorityRefusesAGetAtOnceAndNamesTheDeadNodes(String conditional, String advice) {
        ReplicaHarness reader = new ReplicaHarness(1, Map.of("conditional", conditional));
        reader.livenessChanged(2, Liveness.DEAD);
        reader.livenessChanged(3, Liveness.DEAD);
        reader.request(reader.readRequest(PUT.key(), Consistency.CAUSAL, VectorClock.EMPTY));
        assertThat(reader.replies)
                .singleElement()
                .asString()
                .contains("needs 2 of 3", "not reached n2, n3", advice);
    }

    @Test
    void aReplicaThatCannotStoreTheRepairIsSkipped() {
        ThreeReplicas trio = new ThreeReplicas(ConflictRule.LWW);
        trio.fillDisk(2);
        for (int i = 0; i < 10; i++) {
            Bytes key = Bytes.utf8("k" + i);
            trio.write(1, new Mutation.Put(key, Bytes.utf8("v")));
            assertThat(trio.read(1, ReplicaCount.MAJORITY, key)).hasSize(1);
        }
    }

    @Test
    void aReplicaThatSendsADifferentDigestButNoRowsIsSkipped() {
        ReplicaHarness reader = new ReplicaHarness(1, Map.of("read_quorum", "majority"));
        reader.fire(Timer.START);
        reader.sync();
        reader.takeSent();
        reader.request(reader.readRequest(PUT.key(), Consistency.EVENTUAL, VectorClock.EMPTY));
        ReplicaHarness.SentMessage first = reader.takeSent().getFirst();
        long ask = ((QuorumMessage.Read) first.message()).correlationId();
        reader.receive(first.to(), new QuorumMessage.Digest(ask, 7, ReplicaFrontier.NONE));
        reader.takeSent();
        reader.advance(1_000);
        reader.fire(QuorumState.TIMEOUT);
        List<ReplicaHarness.SentMessage> asked = reader.takeSent();
        answer(reader, asked, asked.getFirst().to(), List.of(), ReplicaFrontier.NONE);
        assertThat(reader.replies.getFirst()).isInstanceOf(Outcome.Done.class);
    }

    /// Replica 6 replaces 3, which alone holds what the session has seen. When all replicas hold
    /// it, the others have already answered without it.
    @Test
    void aLeavingReplicaIsAwaitedWhileItIsStillAMember() {
        ReplicaHarness reader =
                new ReplicaHarness(1, Map.of("read_quorum", "one", "write_quorum", "one"));
        reader.fire(Timer.START);
        reader.receive(2, new QuorumMessage.NewDescriptor(replicaSixReplacesThree()));
        reader.sync();
        reader.takeSent();
        Dot seen = new Dot(new WriterIncarnation(new ReplicaId(3), 1), 1);
        VectorClock past = VectorClock.EMPTY.with(seen);
        reader.request(reader.readRequest(PUT.key(), Consistency.READ_YOUR_WRITES, past));
        List<ReplicaHarness.SentMessage> asked = reader.takeSent();
        answer(reader, asked, 2, List.of(), ReplicaFrontier.NONE);
        answer(reader, asked, 6, List.of(), ReplicaFrontier.NONE);

        VersionedRow row = row(reader, seen);
        Command.Merge merge =
                new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(seen), List.of(row));
        reader.receive(3, new QuorumMessage.Write(1, merge, mark(reader)));
        reader.sync();
        reader.advance(1);
        DotSet held = DepartedReplicas.eventsUpTo(2);
        held.add(seen);
        for (long other : new long[] {2, 3, 6})
            reader.receive(other, new QuorumMessage.Summary(held, mark(reader), false));
        assertThat(reader.replies).isEmpty();

        answer(reader, asked, 3, List.of(row), new ReplicaFrontier(past, new TreeMap<>()));
        reader.sync();
        Outcome.Done found = (Outcome.Done) reader.replies.getFirst();
        assertThat(((Result.Rows) found.result()).rows()).hasSize(1);
    }

    /// The rows may have been deleted since the read began, and the deletion forgotten.
    @Test
    void aRepairCarriesTheStartTimeOfItsRead() {
        ReplicaHarness reader = new ReplicaHarness(2, Map.of("read_quorum", "majority"));
        reader.fire(Timer.START);
        reader.receive(1, reader.write(1, 1));
        reader.sync();
        reader.takeSent();
        HybridTime begun = reader.now();
        reader.request(
                reader.readRequest(Bytes.utf8("k1"), Consistency.EVENTUAL, VectorClock.EMPTY));
        List<ReplicaHarness.SentMessage> asked = reader.takeSent();
        reader.advance(100);
        answer(reader, asked, asked.getFirst().to(), List.of(), ReplicaFrontier.NONE);
        var repair = (QuorumMessage.Write) reader.takeSent().getFirst().message();
        assertThat(repair.watermark().sentTime()).isEqualTo(begun);
    }

    private static ShardDescriptor replicaSixReplacesThree() {
        Configuration joint =
                new Configuration(
                        new TreeSet<>(ReplicaHarness.ids(1, 2, 6)),
                        new TreeSet<>(ReplicaHarness.ids(1, 2, 3)),
                        new TreeSet<>(),
                        new TreeSet<>());
        List<Member> members =
                LongStream.of(1, 2, 3, 6)
                        .mapToObj(each -> new Member(new ReplicaId(each), new NodeId(each)))
                        .toList();
        return ReplicaHarness.SHARD.withMembers(members, joint);
    }

    private static void answer(
            ReplicaHarness reader,
            List<ReplicaHarness.SentMessage> asked,
            long from,
            List<VersionedRow> rows,
            ReplicaFrontier of) {
        for (ReplicaHarness.SentMessage each : asked)
            if (each.to() == from && each.message() instanceof QuorumMessage.Read read)
                reader.receive(
                        from, new QuorumMessage.Rows(read.correlationId(), rows, Bytes.EMPTY, of));
    }

    private static VersionedRow row(ReplicaHarness at, Dot dot) {
        RequestId writer = new RequestId(new ClientId(2), 1);
        MutationHeader name = new MutationHeader(dot, at.now(), writer, at.now(), HybridTime.ZERO);
        return new VersionedRow(PUT.key(), name.version(PUT, VectorClock.EMPTY));
    }

    private static Watermark mark(ReplicaHarness at) {
        return new Watermark(VectorClock.EMPTY, HybridTime.ZERO, at.now(), 2);
    }
}
