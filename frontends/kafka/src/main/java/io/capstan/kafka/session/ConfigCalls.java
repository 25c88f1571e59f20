package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kafka.store.TopicConfig;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.store.TopicPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.jspecify.annotations.Nullable;

/// Serves `DescribeConfigs`, `AlterConfigs` and `IncrementalAlterConfigs`.
record ConfigCalls(Client client) {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;

    private static final byte FROM_TOPIC = 1;
    private static final byte FROM_NODE = 4;
    private static final byte FROM_DEFAULT = 5;

    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private static DescribeConfigsResourceResult entry(
            String name, Object value, TopicConfig.Type type, byte source) {
        @SuppressWarnings("EnumOrdinal") // They are in the protocol's order.
        byte number = (byte) type.ordinal();
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value.toString())
                .setConfigType(number)
                .setConfigSource(source)
                .setDocumentation(null);
    }

    static List<DescribeConfigsResourceResult> of(TopicDefinition topic) {
        return Stream.concat(
                        Stream.of(TopicConfig.values())
                                .map(each ->
                                        entry(
                                                each.key(),
                                                topic.text(each),
                                                each.type(),
                                                topic.given(each.key()).isPresent()
                                                        ? FROM_TOPIC
                                                        : FROM_DEFAULT)),
                        topic.configs().stream()
                                .filter(each -> each.name().startsWith(TopicPolicy.OPTION_PREFIX))
                                .map(each ->
                                        entry(
                                                each.name(),
                                                each.value(),
                                                TopicConfig.Type.STRING,
                                                FROM_TOPIC)))
                .toList();
    }

    /// What tools and frameworks ask a broker.
    private List<DescribeConfigsResourceResult> ofBroker() {
        KafkaSettings settings = client.shared.settings();
        return Stream.of(
                        entry(
                                "auto.create.topics.enable",
                                settings.createsTopics(),
                                TopicConfig.Type.BOOLEAN,
                                FROM_NODE),
                        entry(
                                "default.replication.factor",
                                Math.min(
                                        client.shared.node().view().nodesTakingReplicas(),
                                        TablePolicy.DEFAULT.replicas()),
                                TopicConfig.Type.INT,
                                FROM_NODE),
                        entry("delete.topic.enable", true, TopicConfig.Type.BOOLEAN, FROM_DEFAULT),
                        entry(
                                "group.initial.rebalance.delay.ms",
                                settings.rebalanceDelay().toMillis(),
                                TopicConfig.Type.INT,
                                FROM_NODE),
                        entry(
                                "log.cleanup.policy",
                                TopicConfig.CLEANUP_POLICY.usual(),
                                TopicConfig.Type.LIST,
                                FROM_DEFAULT),
                        entry(
                                "log.message.timestamp.type",
                                TopicConfig.MESSAGE_TIMESTAMP_TYPE.usual(),
                                TopicConfig.Type.STRING,
                                FROM_DEFAULT),
                        entry(
                                "log.retention.ms",
                                TopicConfig.RETENTION_MS.usual(),
                                TopicConfig.Type.LONG,
                                FROM_DEFAULT),
                        entry(
                                "message.max.bytes",
                                TopicConfig.MAX_MESSAGE_BYTES.usual(),
                                TopicConfig.Type.INT,
                                FROM_DEFAULT),
                        entry(
                                "min.insync.replicas",
                                TopicConfig.MIN_INSYNC_REPLICAS.usual(),
                                TopicConfig.Type.INT,
                                FROM_DEFAULT),
                        entry(
                                "num.partitions",
                                settings.defaultPartitions(),
                                TopicConfig.Type.INT,
                                FROM_NODE),
                        entry(
                                "transaction.max.timeout.ms",
                                Producer.MAX_TIMEOUT.toMillis(),
                                TopicConfig.Type.INT,
                                FROM_DEFAULT))
                .map(each -> each.setReadOnly(true))
                .toList();
    }

    Promise<DescribeConfigsResponseData> describe(DescribeConfigsRequestData request) {
        return Promise.all(
                        request.resources(),
                        asked -> {
                            var result =
                                    new DescribeConfigsResult()
                                            .setResourceType(asked.resourceType())
                                            .setResourceName(asked.resourceName());
                            List<String> keys =
                                    Objects.requireNonNullElse(
                                            asked.configurationKeys(), List.of());
                            return client.attempt(
                                    () ->
                                            configsOf(asked)
                                                    .map(all ->
                                                            result.setConfigs(
                                                                    all.stream()
                                                                            .filter(each ->
                                                                                    keys.isEmpty()
                                                                                            || keys
                                                                                                    .contains(
                                                                                                            each
                                                                                                                    .name()))
                                                                            .toList())),
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results -> new DescribeConfigsResponseData().setResults(results));
    }

    private Promise<List<DescribeConfigsResourceResult>> configsOf(DescribeConfigsResource asked) {
        String name = asked.resourceName();
        if (asked.resourceType() == BROKER)
            return Promise.of(name.isEmpty() ? List.of() : ofBroker());
        requireTopic(asked.resourceType(), name);
        client.requireSees(name);
        return client.shared
                .topics()
                .describe(name)
                .map(found ->
                        found.filter(TopicDefinition::isActive)
                                .orElseThrow(Code.UNKNOWN_TOPIC_OR_PARTITION::rejection))
                .map(topic ->
                        of(
                                client.shared
                                        .node()
                                        .view()
                                        .table(TopicDefinition.tableName(name))
                                        .map(table -> TopicPolicy.asInForce(topic, table.policy()))
                                        .orElse(topic)));
    }

    private static void requireTopic(byte type, String name) {
        if (type != TOPIC)
            throw Code.INVALID_REQUEST.because(
                    "only topics have configs here; a node takes its settings from its configuration file");
        Code.INVALID_TOPIC_EXCEPTION.unless(TopicDefinition.isValidName(name));
    }

    /// Configs that the request does not name get their defaults, except those of the table.
    Promise<AlterConfigsResponseData> replace(AlterConfigsRequestData request) {
        return TopicCalls.inTurns(
                        request.resources(),
                        asked -> {
                            var result =
                                    new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                            .setResourceType(asked.resourceType())
                                            .setResourceName(asked.resourceName())
                                            .setErrorMessage(null);
                            return client.attempt(
                                    () ->
                                            change(
                                                            asked.resourceType(),
                                                            asked.resourceName(),
                                                            request.validateOnly(),
                                                            configs -> {
                                                                configs.keySet()
                                                                        .removeIf(key ->
                                                                                !key.startsWith(
                                                                                        TopicPolicy
                                                                                                .OPTION_PREFIX));
                                                                asked.configs()
                                                                        .forEach(each ->
                                                                                apply(
                                                                                        configs,
                                                                                        each.name(),
                                                                                        SET,
                                                                                        each
                                                                                                .value()));
                                                            })
                                                    .map(_ -> result),
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results -> new AlterConfigsResponseData().setResponses(results));
    }

    Promise<IncrementalAlterConfigsResponseData> alter(IncrementalAlterConfigsRequestData request) {
        return TopicCalls.inTurns(
                        request.resources(),
                        asked -> {
                            var result =
                                    new IncrementalAlterConfigsResponseData
                                                    .AlterConfigsResourceResponse()
                                            .setResourceType(asked.resourceType())
                                            .setResourceName(asked.resourceName())
                                            .setErrorMessage(null);
                            return client.attempt(
                                    () -> {
                                        if (request.resources()
                                                        .findAll(
                                                                asked.resourceType(),
                                                                asked.resourceName())
                                                        .size()
                                                > 1)
                                            throw Code.INVALID_REQUEST.because(
                                                    "the request names the topic twice");
                                        if (asked.configs().stream()
                                                        .map(
                                                                IncrementalAlterConfigsRequestData
                                                                                .AlterableConfig
                                                                        ::name)
                                                        .distinct()
                                                        .count()
                                                < asked.configs().size())
                                            throw Code.INVALID_REQUEST.because(
                                                    "the request names a config twice");
                                        return change(
                                                        asked.resourceType(),
                                                        asked.resourceName(),
                                                        request.validateOnly(),
                                                        configs ->
                                                                asked.configs()
                                                                        .forEach(each ->
                                                                                apply(
                                                                                        configs,
                                                                                        each.name(),
                                                                                        each
                                                                                                .configOperation(),
                                                                                        each
                                                                                                .value())))
                                                .map(_ -> result);
                                    },
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results -> new IncrementalAlterConfigsResponseData().setResponses(results));
    }

    private static void apply(
            SortedMap<String, String> configs, String key, byte operation, @Nullable String value) {
        if (operation == DELETE) configs.remove(key);
        else if (value == null) throw Code.INVALID_REQUEST.because(key + " has no value");
        else if (operation == SET) configs.put(key, value);
        else if (operation == APPEND || operation == SUBTRACT) {
            TopicConfig list =
                    TopicConfig.named(key)
                            .filter(config -> config.type() == TopicConfig.Type.LIST)
                            .orElseThrow(() -> Code.INVALID_CONFIG.because(key + " is no list"));
            List<String> items =
                    new ArrayList<>(TopicConfig.itemsOf(configs.getOrDefault(key, list.usual())));
            if (operation == APPEND) items.addAll(TopicConfig.itemsOf(value));
            else items.removeAll(TopicConfig.itemsOf(value));
            configs.put(key, String.join(",", items));
        } else throw Code.INVALID_REQUEST.because("the operation on " + key + " is unknown");
    }

    private Promise<Nothing> change(
            byte type,
            String name,
            boolean onlyValidates,
            Consumer<SortedMap<String, String>> edit) {
        requireTopic(type, name);
        client.requireOnTopic(Privilege.ADMINISTER, name);
        return client.shared
                .topics()
                .latest(name, 0)
                .then(topic -> {
                    UnaryOperator<TopicDefinition> change =
                            before -> {
                                SortedMap<String, String> configs = new TreeMap<>();
                                before.configs()
                                        .forEach(each -> configs.put(each.name(), each.value()));
                                edit.accept(configs);
                                TopicDefinition after =
                                        before.revised(
                                                before.partitions(),
                                                TopicPolicy.normalize(configs));
                                TopicPolicy.checkChange(topic, after);
                                return after;
                            };
                    return onlyValidates
                            ? Promise.of(topic.definition()).map(change).map(_ -> Nothing.NOTHING)
                            : client.shared.topics().revise(topic, change);
                });
    }
}
