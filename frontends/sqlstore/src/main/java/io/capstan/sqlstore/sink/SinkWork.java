package io.capstan.sqlstore.sink;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sqlstore.change.KeyedFeed;
import io.capstan.sqlstore.sink.SinkProgress.Position;
import io.capstan.sqlstore.sink.SinkProgress.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sinks as a kind of standing job.
public final class SinkWork implements StandingWork {
    private final JobNode node;
    private final NodeMemory memory;
    private final SinkTarget.Factory targets;
    private final KeyedFeed.Rights rights;

    /// A node can start again while a webhook still works on its last request.
    private final String process;

    public SinkWork(
            JobNode node, NodeMemory memory, SinkTarget.Factory targets, KeyedFeed.Rights rights) {
        this.node = node;
        this.memory = memory;
        this.targets = targets;
        this.rights = rights;
        process = node.name() + " since " + node.client().runtime().wallMillis();
    }

    @Override
    public String kind() {
        return SinkDefinition.KIND;
    }

    /// The start of each new table is fixed here, so the sink has every write that follows its
    /// creation.
    @Override
    public StandingJob.Checkpoint prepare(StandingJob job, Bytes secret) {
        SinkDefinition sink = SinkDefinition.CODEC.decode(job.definition());
        if (sink.hasIndexes())
            node.client().requireActive(Feature.SEARCH_SINKS, "a sink to a search engine");
        if (sink.avoidsTransactions())
            node.client().requireActive(Feature.SINKS_WITHOUT_TRANSACTIONS, "--no-transactions");
        if (sink.hasOwnTopics())
            node.client().requireActive(Feature.TOPICS, "a sink to the cluster's topics");
        targets.of(job, secret).close();
        if (sink.maxLag().compareTo(SinkDefinition.DEFAULT_MAX_LAG) > 0
                && !node.administers(job.owner()))
            throw CapstanException.refused(
                    ErrorCode.PERMISSION_DENIED,
                    "only the sink of an administrator can have a --max-lag above 24h");
        requireOwnTopics(sink);
        SinkProgress before = SinkProgress.of(job);
        if (!before.tables().isEmpty() && !before.database().equals(sink.database()))
            throw CapstanException.refused(
                    ErrorCode.MALFORMED, "a sink keeps its database; create another");
        if (!before.targetState().isEmpty() && !sink.hasOwnTopics())
            throw CapstanException.refused(
                    ErrorCode.MALFORMED,
                    "a sink to the cluster's topics keeps its target; create another");
        List<Position> positions = positions(job, sink, before.tables());
        List<String> continued =
                positions.stream()
                        .filter(each -> each.stage() != Stage.RESYNCING)
                        .map(each -> sink.topicOf(each.table()))
                        .toList();
        SortedMap<String, Integer> partitions = new TreeMap<>(before.partitions());
        partitions.keySet().retainAll(continued);
        return new SinkProgress(
                        sink.database(),
                        before.sender(),
                        before.delivered(),
                        positions,
                        partitions,
                        before.targetState(),
                        before.topicIds().retain(sink.target(), continued))
                .checkpoint(sink);
    }

    /// The new tables start at one time, so their scans are one snapshot.
    private List<Position> positions(StandingJob job, SinkDefinition sink, List<Position> before) {
        List<Position> positions = new ArrayList<>();
        Optional<HybridTime> start = Optional.empty();
        for (var entry : sink.tables().entrySet()) {
            String table = entry.getKey();
            long generation = entry.getValue();
            Position known =
                    before.stream()
                            .filter(each -> each.table().equals(table))
                            .findFirst()
                            .orElse(null);
            int oid = 0;
            if (known == null) {
                known = begin(job, sink, table, generation, start);
                start = Optional.of(known.time());
            } else if (known.generation() != generation && known.stage() != Stage.STOPPED) {
                oid = oidForResync(job, sink, known);
            }
            positions.add(
                    known.generation() == generation
                            ? known
                            : new Position(
                                    table, generation, Stage.RESYNCING, oid, known.time(), ""));
        }
        return positions;
    }

    /// A resync goes by the name, for which this gives 0, and would stop a table that was renamed.
    /// An index follows that table, since nothing else could fill it again.
    private int oidForResync(StandingJob job, SinkDefinition sink, Position known) {
        try {
            var _ = begin(job, sink, known.table(), known.generation(), Optional.empty());
            return 0;
        } catch (CapstanException failure) {
            if (!sink.hasIndexes() || known.oid() == 0 || !failure.is(ErrorCode.UNKNOWN_TABLE))
                throw failure;
            return known.oid();
        }
    }

    private static void requireOwnTopics(SinkDefinition sink) {
        Map<String, String> byTopic = new TreeMap<>();
        for (String table : sink.tables().keySet()) {
            String topic = sink.topicOf(table);
            // Kafka refuses a topic that differs from another only in dots and underscores.
            String other =
                    byTopic.put(
                            sink.target().startsWith("kafka") ? topic.replace('.', '_') : topic,
                            table);
            if (other != null)
                throw CapstanException.refused(
                        ErrorCode.MALFORMED,
                        other
                                + " and "
                                + table
                                + " would share the "
                                + (sink.hasIndexes() ? "index " : "topic ")
                                + topic
                                + "; leave one out");
        }
    }

    private Position begin(
            StandingJob job,
            SinkDefinition sink,
            String table,
            long generation,
            Optional<HybridTime> start) {
        try (var follower =
                new SinkTable(
                        node.client(),
                        sink,
                        new Position(table, generation, Stage.FOLLOWING, 0, HybridTime.ZERO, ""))) {
            follower.begin(start);
            follower.feed()
                    .orElseThrow()
                    .requireReadable(rights, job.owner(), follower.position().time());
            // Only a truncation creates an index, so one that is missing later has vanished.
            return sink.hasIndexes()
                    ? follower.position().at(Stage.RESTARTING, "")
                    : follower.position();
        }
    }

    @Override
    public void run(JobRun run) {
        try (var sink =
                new SinkRun(
                        node,
                        process,
                        run,
                        targets.of(run.job(), run.secret()),
                        (feed, since) -> feed.requireReadable(rights, run.job().owner(), since),
                        memory)) {
            sink.deliver();
        }
    }
}
