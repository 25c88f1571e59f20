package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RemovedReplicasTest {
    private final RemovedReplicas departures = new RemovedReplicas();

    private static ShardDescriptor row(long epoch, long... replicas) {
        List<Member> members =
                LongStream.of(replicas)
                        .mapToObj(each -> new Member(new ReplicaId(each), new NodeId(each)))
                        .toList();
        return new ShardDescriptor(
                new ShardId(2),
                new TableId(2),
                Partitioning.HASH,
                KeyRange.ALL,
                epoch,
                members,
                Configuration.ofVoters(members.stream().map(Member::replica).toList()));
    }

    /// Replica 4 replaces replica 3, which has not learned of it.
    static void replaceReplica3By4(RemovedReplicas departures) {
        departures.descriptorApplied(new ReplicaId(3), row(1, 1, 2, 3), 10);
        departures.descriptorApplied(new ReplicaId(4), row(2, 1, 2, 4), 20);
    }

    @Test
    void aRemovedReplicaMayAnswerUntilItLearnsOfItsRemoval() {
        departures.descriptorApplied(new ReplicaId(3), row(1, 1, 2, 3), 10);
        assertThat(departures.mayHaveAnswered(15)).isFalse();
        assertThat(departures.haveMembersChanged()).isFalse();

        replaceReplica3By4(departures);
        departures.descriptorApplied(new ReplicaId(1), row(2, 1, 2, 4), 30);
        assertThat(departures.mayHaveAnswered(35)).isTrue();

        departures.descriptorApplied(new ReplicaId(3), row(2, 1, 2, 4), 40);
        assertThat(departures.mayHaveAnswered(35)).isTrue();
        assertThat(departures.mayHaveAnswered(40)).isFalse();
        assertThat(departures.haveMembersChanged()).isTrue();
    }

    @Test
    void aReplicaThatAppliesAnOldDescriptorMayAnswerToo() {
        departures.descriptorApplied(new ReplicaId(1), row(3, 1, 2, 4), 10);
        departures.descriptorApplied(new ReplicaId(5), row(2, 1, 2, 5), 20);
        assertThat(departures.mayHaveAnswered(25)).isTrue();
    }
}
