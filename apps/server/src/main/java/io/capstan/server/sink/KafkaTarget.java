package io.capstan.server.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.Destinations;
import io.capstan.core.catalog.JobNote;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkProgress;
import io.capstan.sqlstore.sink.SinkTarget;
import io.capstan.sqlstore.sink.TopicIds;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Sends each batch in a transaction of Kafka. All runs of a sink have one `transactional.id`, so
/// the brokers refuse a former runner once its successor has connected.
///
/// Without transactions, a successor waits instead. Then only one request is under way, the client
/// repeats none, and the first failure closes the producer, so that no record overtakes one that
/// has failed.
final class KafkaTarget implements SinkTarget {
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int DELIVERY_MILLIS = 2 * TIMEOUT_MILLIS;
    private static final String WITHOUT_TRANSACTIONS =
            "if it has no transactions, create the sink with --no-transactions";

    /// A larger record is refused. It leaves room for the largest row, twice and escaped.
    private static final int MAX_RECORD_BYTES = 1 << 30;

    /// The client splits a batch that the broker finds too large, but never parts a large record
    /// from a tiny one such as its tombstone: it tries until the commit times out. So after a
    /// failure, values with more characters than this travel alone.
    private static final int MAX_SHARING_LENGTH = 8 << 10;

    /// `topicIds` gives what the brokers have last told the producer; old brokers tell none.
    record Connection(
            Producer<String, @Nullable String> producer, Supplier<Map<String, Uuid>> topicIds) {}

    @FunctionalInterface
    interface Producers {
        Connection create(Map<String, Object> settings, Predicate<InetSocketAddress> mayConnect);
    }

    private final Producers producers;
    private final boolean usesTransactions;
    private final SinkConnection to;
    private final Optional<SSLContext> tls;
    private final Destinations allowed;
    private final String id;
    private final String sinkName;
    private final SinkDefinition sink;
    private final SortedMap<String, Integer> partitions;
    private final SortedMap<String, String> topicIds;
    private @Nullable Producer<String, @Nullable String> producer;
    private Supplier<Map<String, Uuid>> presentIds = Map::of;
    private Runnable proof = () -> {};
    private boolean isRepeating;
    private volatile @Nullable Exception firstFailure;
    private volatile @Nullable String forbiddenBroker;
    private volatile @Nullable String refusedRecord;

    KafkaTarget(
            SinkConnection to,
            Optional<SSLContext> tls,
            Destinations allowed,
            String cluster,
            String sinkName,
            SinkDefinition sink,
            SinkProgress progress,
            Producers producers) {
        partitions = new TreeMap<>(progress.partitions());
        topicIds = new TreeMap<>(progress.topicIds().byTopic());
        this.producers = producers;
        this.sinkName = sinkName;
        this.sink = sink;
        usesTransactions = !sink.avoidsTransactions();
        this.to = to;
        this.tls = tls;
        this.allowed = allowed;
        id = "capstan-" + cluster + "-" + sinkName;
        for (String broker : to.brokers()) {
            int colon = broker.lastIndexOf(':');
            allowed.requireHost(
                    broker.substring(0, colon), Integer.parseInt(broker.substring(colon + 1)));
        }
    }

    @Override
    public void open() {
        forbiddenBroker = null;
        refusedRecord = null;
        firstFailure = null;
        try {
            Connection connection = producers.create(settings(), this::mayConnect);
            producer = connection.producer();
            presentIds = connection.topicIds();
            if (usesTransactions) initTransactions(producer);
            for (String topic : sink.topics()) requireTopic(producer, topic);
        } catch (KafkaException failure) {
            throw explain(failure);
        }
    }

    /// A listener that expects TLS or a login only closes the connection.
    private static void initTransactions(Producer<?, ?> open) {
        try {
            open.initTransactions();
        } catch (TimeoutException late) {
            throw new TimeoutException(
                    late.getMessage()
                            + " (check that the broker runs, and whether it needs kafkas:// or --sasl; "
                            + WITHOUT_TRANSACTIONS
                            + ")",
                    late);
        }
    }

    /// Brokers that create topics do so now.
    private void requireTopic(Producer<?, ?> open, String topic) {
        try {
            // Only a topic that was created anew has fewer.
            partitions.merge(topic, open.partitionsFor(topic).size(), Math::min);
            presentId(topic).ifPresent(found -> topicIds.putIfAbsent(topic, found));
        } catch (TimeoutException late) {
            if (!(late.getCause() instanceof UnknownTopicOrPartitionException)) throw late;
            throw new Failure(JobNote.blocked(to + " has no topic " + topic + "; create it"));
        }
    }

    private Optional<String> presentId(String topic) {
        return Optional.ofNullable(presentIds.get().get(topic)).map(Uuid::toString);
    }

    /// It asks for the topic, or the producer would forget one that gets no records.
    @Override
    public void verify(String topic) {
        try {
            requireTopic(Objects.requireNonNull(producer), topic);
        } catch (KafkaException failure) {
            throw explain(failure);
        }
        if (presentId(topic).filter(found -> !found.equals(topicIds.get(topic))).isPresent())
            throw new Failure(
                    JobNote.blocked(
                            "topic "
                                    + topic
                                    + " was deleted and created again, so it lacks earlier changes; send its table anew with: "
                                    + sink.resyncCommand(sinkName, List.of(topic))));
    }

    @Override
    public TopicIds topicIds() {
        return new TopicIds(sink.target(), topicIds);
    }

    private boolean mayConnect(InetSocketAddress broker) {
        try {
            allowed.requireHost(broker.getHostString(), broker.getPort());
            return true;
        } catch (CapstanException refusal) {
            forbiddenBroker = refusal.getMessage();
            return false;
        }
    }

    /// Users cannot add settings: several of them load classes or read files of the node.
    private Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", to.brokers());
        settings.put("key.serializer", StringSerializer.class);
        settings.put("value.serializer", StringSerializer.class);
        settings.put("client.id", id);
        if (usesTransactions) settings.put("transactional.id", id);
        else
            settings.putAll(
                    Map.of(
                            "enable.idempotence",
                            false,
                            "retries",
                            0,
                            "max.in.flight.requests.per.connection",
                            1));
        settings.put("max.block.ms", TIMEOUT_MILLIS);
        settings.put("request.timeout.ms", TIMEOUT_MILLIS);
        settings.put("delivery.timeout.ms", DELIVERY_MILLIS);
        settings.put("max.request.size", MAX_RECORD_BYTES);
        settings.put("buffer.memory", MAX_RECORD_BYTES);
        settings.put("batch.size", 128 << 10);
        // The commit sends at once what waits.
        settings.put("linger.ms", 1_000);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", List.of());
        settings.put(
                "security.protocol",
                (to.user().isEmpty() ? "" : "SASL_") + (tls.isPresent() ? "SSL" : "PLAINTEXT"));
        tls.ifPresent(context ->
                settings.putAll(
                        Map.of(
                                "ssl.engine.factory.class",
                                SinkTls.class,
                                SinkTls.CONTEXT,
                                context)));
        if (to.user().isEmpty()) return settings;
        Class<?> login =
                to.saslMechanism().equals("PLAIN")
                        ? PlainLoginModule.class
                        : ScramLoginModule.class;
        settings.put("sasl.mechanism", to.saslMechanism());
        settings.put(
                "sasl.jaas.config",
                login.getName()
                        + " required username="
                        + quoted(to.user())
                        + " password="
                        + quoted(to.secret())
                        + ";");
        return settings;
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    @Override
    public Optional<Duration> unfencedTime() {
        return usesTransactions
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(TIMEOUT_MILLIS + DELIVERY_MILLIS));
    }

    @Override
    public void proveWith(Runnable given) {
        if (!usesTransactions) proof = given;
    }

    @Override
    public void send(long batchNumber, List<SinkMessage> messages) {
        Producer<String, @Nullable String> open = Objects.requireNonNull(producer);
        try {
            if (usesTransactions) open.beginTransaction();
            for (SinkMessage message : messages) {
                boolean travelsAlone = isRepeating && message.value().length() > MAX_SHARING_LENGTH;
                if (travelsAlone) open.flush();
                if (message.kind() != SinkMessage.Kind.MARK)
                    append(message, partitionOf(message), message.value());
                else
                    open.partitionsFor(message.topic())
                            .forEach(each -> append(message, each.partition(), message.value()));
                if (travelsAlone) open.flush();
                if (message.kind() == SinkMessage.Kind.DELETION)
                    append(message, partitionOf(message), null);
            }
            if (usesTransactions) open.commitTransaction();
            else open.flush();
            if (firstFailure != null) throw new KafkaException(firstFailure);
            isRepeating = false;
        } catch (KafkaException | IllegalStateException failure) {
            isRepeating = true;
            Exception cause = Objects.requireNonNullElse(firstFailure, failure);
            Failure why = explain(cause);
            // A request may still be under way, and must not land after the later records.
            Duration wait = unfencedTime().orElse(Duration.ZERO);
            throw isTimeout(cause) && !why.note().isBlocked()
                    ? new TooMuch(why.note().text(), wait)
                    : new Failure(why.note(), wait);
        }
    }

    /// A broker with a quota makes its producers wait.
    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure instanceof TimeoutException
                || (failure != null && isTimeout(failure.getCause()));
    }

    @Override
    public SortedMap<String, Integer> partitions() {
        return partitions;
    }

    /// As the client's own partitioner does.
    private int partitionOf(SinkMessage message) {
        return Utils.toPositive(Utils.murmur2(message.key().getBytes(UTF_8)))
                % Objects.requireNonNull(partitions.get(message.topic()));
    }

    /// If a record fails, so does the commit. But the client waits for each record of a deleted
    /// topic before it fails, so the batch ends at the first.
    private void append(SinkMessage message, int partition, @Nullable String value) {
        proof.run();
        Producer<String, @Nullable String> open = Objects.requireNonNull(producer);
        Future<RecordMetadata> sent =
                open.send(
                        new ProducerRecord<String, @Nullable String>(
                                message.topic(), partition, message.key(), value),
                        (_, failure) -> {
                            if (failure instanceof RecordTooLargeException)
                                refusedRecord =
                                        "a change of "
                                                + message.value().getBytes(UTF_8).length
                                                + " bytes is too large for topic "
                                                + message.topic()
                                                + "; raise its max.message.bytes";
                            if (failure != null && !usesTransactions && firstFailure == null) {
                                firstFailure = failure;
                                open.close(Duration.ZERO);
                            }
                        });
        if (sent.state() == Future.State.FAILED) throw new KafkaException(sent.exceptionNow());
    }

    private Failure explain(Throwable failure) {
        if (refusedRecord != null) return new Failure(JobNote.blocked(refusedRecord));
        if (forbiddenBroker != null)
            return new Failure(
                    JobNote.blocked(to + " advertises another broker: " + forbiddenBroker));
        if (failure instanceof UnsupportedVersionException && usesTransactions)
            return new Failure(
                    JobNote.blocked(
                            to + ": " + failure.getMessage() + " (" + WITHOUT_TRANSACTIONS + ")"));
        boolean lasts =
                failure instanceof AuthenticationException
                        || failure instanceof AuthorizationException;
        Throwable cause = failure.getCause();
        if (!lasts && !(failure instanceof TimeoutException) && cause != null)
            return explain(cause);
        return new Failure(new JobNote(to + ": " + failure.getMessage(), lasts));
    }

    @Override
    public void close() {
        if (producer != null) producer.close(Duration.ZERO);
        producer = null;
    }
}
