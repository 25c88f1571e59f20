package io.capstan.server.sink;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.internals.ProducerInterceptors;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Creates producers that ask before each connection. Brokers name further brokers in several kinds
/// of answers, and only the selector sees them all. Kafka's public constructors take none.
final class GuardedProducers {
    private static final long BACKOFF_MILLIS = 100;
    private static final long MAX_BACKOFF_MILLIS = 1_000;
    private static final long CONNECT_MILLIS = 10_000;
    private static final long IDLE_MILLIS = 300_000;

    /// The producer asks the brokers about its topics this often. That is how a sink learns that a
    /// topic was deleted, if it has nothing to send to it.
    private static final long METADATA_AGE_MILLIS = 30_000;

    /// A larger answer ends its connection. What is no broker would otherwise make the node
    /// allocate gigabytes.
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    private GuardedProducers() {}

    static KafkaTarget.Connection create(
            Map<String, Object> settings, Predicate<InetSocketAddress> mayConnect) {
        var config = new ProducerConfig(settings);
        var log = new LogContext();
        var versions = new ApiVersions();
        var metadata =
                new ProducerMetadata(
                        BACKOFF_MILLIS,
                        MAX_BACKOFF_MILLIS,
                        METADATA_AGE_MILLIS,
                        IDLE_MILLIS,
                        log,
                        new ClusterResourceListeners());
        ClientUtils.maybeBootstrapMetadataSynchronously(
                config, config.getList("bootstrap.servers"), metadata);
        var client =
                new NetworkClient(
                        selector(config, log, mayConnect),
                        metadata,
                        config.getString("client.id"),
                        config.getInt("max.in.flight.requests.per.connection"),
                        BACKOFF_MILLIS,
                        MAX_BACKOFF_MILLIS,
                        Selector.USE_DEFAULT_BUFFER_SIZE,
                        Selector.USE_DEFAULT_BUFFER_SIZE,
                        config.getInt("request.timeout.ms"),
                        CONNECT_MILLIS,
                        CONNECT_MILLIS,
                        Time.SYSTEM,
                        true,
                        versions,
                        log,
                        MetadataRecoveryStrategy.NONE,
                        BootstrapConfiguration.DISABLED,
                        false);
        try {
            return new KafkaTarget.Connection(
                    construct(config, metadata, client, versions), metadata::topicIds);
        } catch (ReflectiveOperationException failure) {
            client.close();
            throw failure.getCause() instanceof KafkaException cause
                    ? cause
                    : new IllegalStateException(failure);
        }
    }

    private static Selector selector(
            ProducerConfig config, LogContext log, Predicate<InetSocketAddress> mayConnect) {
        return new Selector(
                MAX_ANSWER_BYTES,
                IDLE_MILLIS,
                new Metrics(),
                Time.SYSTEM,
                "producer",
                Map.of(),
                false,
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                log) {
            @Override
            public void connect(
                    String id, InetSocketAddress address, int sendBytes, int receiveBytes)
                    throws IOException {
                if (!mayConnect.test(address)) throw new IOException(address + " is not allowed");
                super.connect(id, address, sendBytes, receiveBytes);
            }
        };
    }

    @SuppressWarnings("unchecked")
    private static KafkaProducer<String, @Nullable String> construct(
            ProducerConfig config,
            ProducerMetadata metadata,
            KafkaClient client,
            ApiVersions versions)
            throws ReflectiveOperationException {
        Constructor<?> hidden =
                KafkaProducer.class.getDeclaredConstructor(
                        ProducerConfig.class,
                        Serializer.class,
                        Serializer.class,
                        ProducerMetadata.class,
                        KafkaClient.class,
                        ProducerInterceptors.class,
                        ApiVersions.class,
                        Time.class);
        hidden.setAccessible(true);
        return (KafkaProducer<String, @Nullable String>)
                hidden.newInstance(
                        config, null, null, metadata, client, null, versions, Time.SYSTEM);
    }
}
