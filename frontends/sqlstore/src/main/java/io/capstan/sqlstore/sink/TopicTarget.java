package io.capstan.sqlstore.sink;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.serving.TopicWriter;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Sends to topics of the sink's own cluster, through a [TopicWriter], as far as the sink's owner
/// may write them.
///
/// It throws no [SinkTarget.Failure], so no batch is sent again. A failure ends the run, and the
/// next one begins at the checkpoint.
public final class TopicTarget implements SinkTarget {
    /// A loop that ends answers nothing. So a wait looks for that at this interval.
    private static final long CHECK_MILLIS = 250;

    private final JobNode node;
    private final String owner;
    private final List<String> topics;
    private final GatewayLoop loop;
    private final TopicWriter writer;

    /// Gives such a target to the sinks that name it, and leaves the rest to `others`.
    public static Factory or(Factory others, JobNode node, TopicWriter.Factory writers) {
        return (job, secret) ->
                SinkDefinition.CODEC.decode(job.definition()).hasOwnTopics()
                        ? new TopicTarget(node, writers, job)
                        : others.of(job, secret);
    }

    private TopicTarget(JobNode node, TopicWriter.Factory writers, StandingJob job) {
        this.node = node;
        owner = job.owner();
        SinkDefinition sink = SinkDefinition.CODEC.decode(job.definition());
        topics = sink.topics();
        requireWritable();
        SortedMap<String, Long> generations = new TreeMap<>();
        sink.tables()
                .forEach((table, generation) -> generations.put(sink.topicOf(table), generation));
        loop = writers.loop();
        Bytes state = SinkProgress.of(job).targetState();
        writer =
                writers.writerOf(
                        new TopicWriter.Run(
                                job.id(),
                                job.run(),
                                generations,
                                state,
                                topic -> require(Privilege.CREATE, topic),
                                lacking -> sink.resyncCommand(job.name(), lacking)));
    }

    private void requireWritable() {
        topics.forEach(topic -> require(Privilege.WRITE, topic));
    }

    private void require(Privilege privilege, String topic) {
        node.require(owner, Grant.on(privilege, GatewayKind.KAFKA.word() + ":" + topic));
    }

    @Override
    public void open() {
        var _ = await(() -> writer.open().map(_ -> true));
    }

    @Override
    public Optional<Duration> unfencedTime() {
        return Optional.empty();
    }

    @Override
    public void send(long batchNumber, List<SinkMessage> messages) {
        requireWritable();
        List<TopicWriter.Message> records = new ArrayList<>();
        for (SinkMessage each : messages) {
            Bytes key = Bytes.utf8(each.key());
            boolean isMark = each.kind() == SinkMessage.Kind.MARK;
            records.add(
                    new TopicWriter.Message(
                            each.topic(), key, Optional.of(Bytes.utf8(each.value())), isMark));
            if (each.kind() == SinkMessage.Kind.DELETION)
                records.add(new TopicWriter.Message(each.topic(), key, Optional.empty(), false));
        }
        var _ = await(() -> writer.stage(records).map(_ -> true));
    }

    @Override
    public boolean publishesAtCheckpoints() {
        return true;
    }

    @Override
    public Bytes state() {
        return await(() -> Promise.of(writer.state()));
    }

    @Override
    public void publish() {
        var _ = await(() -> writer.publish().map(_ -> true));
    }

    @Override
    public void verify(String topic) {
        var _ = await(() -> writer.verify(topic).map(_ -> true));
    }

    private <T> T await(Supplier<Promise<T>> step) {
        ClientRuntime runtime = node.client().runtime();
        CompletableFuture<T> result = runtime.newFuture();
        loop.execute(
                () -> Promise.from(step).whenDone(result::complete, result::completeExceptionally));
        while (true)
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                runtime.ifLoopEnds(() -> result.completeExceptionally(new JobRun.Stopped()));
            } catch (InterruptedException _) {
                throw new JobRun.Stopped();
            } catch (ExecutionException wrapped) {
                throw explain((RuntimeException) Objects.requireNonNull(wrapped.getCause()));
            }
    }

    private static RuntimeException explain(RuntimeException failure) {
        String why = String.valueOf(failure.getMessage());
        return switch (failure) {
            case TopicWriter.Blocked _ -> new JobRun.NeedsDecision(why);
            // Its own code could be taken for the end of the table's feed.
            case RequestFailure _ -> CapstanException.refused(ErrorCode.NOT_READY, why);
            default -> failure;
        };
    }

    @Override
    public void close() {
        loop.execute(writer::close);
    }
}
