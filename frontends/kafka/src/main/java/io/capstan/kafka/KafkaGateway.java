package io.capstan.kafka;

import io.capstan.kafka.group.GroupSteps;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.CompactionSteps;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.StepCall;
import io.capstan.kafka.program.StepProgram;
import io.capstan.kafka.session.KafkaSession;
import io.capstan.kafka.sink.SinkSteps;
import io.capstan.kafka.store.ConsumerLags;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kafka.store.Sweeper;
import io.capstan.kafka.transaction.TransactionSteps;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;
import java.util.List;

/// Serves Kafka's protocol on one node. To its clients each node is a broker, and each serves every
/// partition and group.
public final class KafkaGateway implements Gateway.OverTcp {
    /// All steps of the shard program.
    public static final List<Class<? extends Step<?>>> STEPS =
            List.of(
                    LogSteps.Install.class,
                    LogSteps.Retire.class,
                    LogSteps.Append.class,
                    LogSteps.Mark.class,
                    LogSteps.Trim.class,
                    LogSteps.Expire.class,
                    LogSteps.AbortOrphan.class,
                    LogQueries.Peek.class,
                    LogQueries.Read.class,
                    LogQueries.AwaitMore.class,
                    LogQueries.FindTime.class,
                    LogQueries.MaxTimestamp.class,
                    CompactionSteps.Plan.class,
                    CompactionSteps.Rewrite.class,
                    CompactionSteps.Finish.class,
                    TransactionSteps.NewProducer.class,
                    TransactionSteps.Initialize.class,
                    TransactionSteps.Enlist.class,
                    TransactionSteps.Verify.class,
                    TransactionSteps.End.class,
                    TransactionSteps.ReadEnding.class,
                    TransactionSteps.Complete.class,
                    TransactionSteps.ListOverdue.class,
                    TransactionSteps.AbortIfOverdue.class,
                    TransactionSteps.ListUnfinished.class,
                    GroupSteps.Join.class,
                    GroupSteps.Sync.class,
                    GroupSteps.Heartbeat.class,
                    GroupSteps.Leave.class,
                    GroupSteps.ExpireSession.class,
                    GroupSteps.EndPhase.class,
                    GroupSteps.View.class,
                    GroupSteps.AwaitChange.class,
                    GroupSteps.Describe.class,
                    GroupSteps.ListGroups.class,
                    OffsetSteps.Commit.class,
                    OffsetSteps.MarkOffsets.class,
                    OffsetSteps.ReadOffsets.class,
                    OffsetSteps.DeleteOffsets.class,
                    OffsetSteps.DeleteGroup.class,
                    OffsetSteps.ExpireGroup.class,
                    OffsetSteps.AbortOrphan.class,
                    TransactionSteps.NoteDeletedTopic.class,
                    TransactionSteps.WasTopicDeleted.class,
                    SinkSteps.Stage.class,
                    SinkSteps.Publish.class,
                    SinkSteps.ReadEpoch.class,
                    LogQueries.Lag.class,
                    LogQueries.Identify.class);

    private final KafkaNode shared;
    private final Sweeper sweeper;
    private final ConsumerLags lags;

    public KafkaGateway(GatewayNode node, KafkaSettings settings) {
        shared = KafkaNode.of(node, settings);
        sweeper = new Sweeper(shared);
        lags = new ConsumerLags(shared);
    }

    /// Adds the shard program that the gateway calls.
    public static ShardPrograms register(ShardPrograms programs) {
        return programs.with(StepCall.PROGRAM, new StepProgram(STEPS));
    }

    @Override
    public void start() {
        sweeper.start();
        lags.start();
    }

    @Override
    public void stop() {
        sweeper.stop();
        lags.stop();
    }

    /// From any thread.
    public List<ConsumerLags.Lag> consumerLags() {
        return lags.latest();
    }

    @Override
    public GatewaySession open(ClientConnection connection, RemoteClient client) {
        return new KafkaSession(shared, connection, client);
    }
}
