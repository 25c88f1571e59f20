package io.capstan.gatewaysim.kafka;

import io.capstan.client.gateway.KafkaDescription;
import io.capstan.core.random.Randomness;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The workload `kafka` ([KafkaLoad]).
public record KafkaPlan() implements ExternalWorkload {
    public static final String NAME = "kafka";

    /// The group whose offsets the transactions commit.
    public static final String PROCESSORS = "processors";

    /// A seed divides the budgets of programs by one of these, so that batches end early.
    private static final List<Integer> LIMIT_DIVISORS = List.of(1, 64, WorkLimits.MAX_DIVISOR);

    private static final KafkaSettings SETTINGS =
            new KafkaSettings(false, 1, Duration.ofMillis(300), Duration.ofSeconds(3));

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        OLDER_OFFSET_ANSWERED,
        COMMITTED_IN_VERSION_3,
        COMMITTED_IN_VERSION_5,
        ABORTED_RECORD_SKIPPED,
        TRANSACTION_TIMED_OUT,
        PRODUCER_FENCED,
        PARTITIONS_SHARED,
        COMMIT_OF_OLD_GENERATION,
        RECORD_COMPACTED,
        TOMBSTONE_REMOVED,
        RECORD_EXPIRED
    }

    /// Its groups and its cleaner are quick enough for a short run.
    public static Gateway gateway(GatewayNode node) {
        return new KafkaGateway(node, SETTINGS);
    }

    /// The configs of a topic that is compacted within seconds.
    public static SortedMap<String, String> compaction() {
        return CampaignOverrides.parseOptions(
                "cleanup.policy=compact,segment.ms=1000,delete.retention.ms=3000,min.cleanable.dirty.ratio=0.01");
    }

    /// The gateway would create these itself. This way faults and splits find them from the start.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        int replicas = drawn.tables().getFirst().policy().replicas();
        return Stream.of(KafkaDescription.COORDINATORS, KafkaDescription.TOPICS)
                .map(name ->
                        new TableSpec(name, 1, replicas)
                                .withOptions(
                                        CampaignOverrides.parseOptions(
                                                "partitioning=prefix,shards=1")))
                .toList();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        int divisor = new Randomness(run.config().seed()).stream("limits").pick(LIMIT_DIVISORS);
        run.world()
                .runShardProgramsWith(
                        KafkaGateway.register(ShardPrograms.BUILT_IN)
                                .limitedTo(new WorkLimits(divisor)));
        return new KafkaLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
