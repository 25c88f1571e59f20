package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Placement;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.store.TopicPolicy;
import io.capstan.kafka.store.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;

/// Serves `CreateTopics`, `DeleteTopics` and `CreatePartitions`.
record TopicCalls(Client client) {
    /// So many costly parts of one request run at once.
    private static final int AT_ONCE = 4;

    static <I, T> Promise<List<T>> inTurns(Collection<I> items, Function<I, Promise<T>> change) {
        List<T> results = new ArrayList<>();
        return Promise.forEach(
                        items.stream().gather(Gatherers.windowFixed(AT_ONCE)).toList(),
                        some -> Promise.all(some, change).map(results::addAll))
                .map(_ -> results);
    }

    private Topics topics() {
        return client.shared.topics();
    }

    private static void requireOnce(String name, Stream<String> all) {
        if (all.filter(name::equals).count() > 1)
            throw Code.INVALID_REQUEST.because("the request names the topic twice");
    }

    private static Rejection assignmentRefused() {
        return Code.INVALID_REPLICA_ASSIGNMENT.because(
                "the cluster places the replicas itself; give a replication factor, or the config "
                        + TopicPolicy.OPTION_PREFIX
                        + Placement.PLACES);
    }

    Promise<CreateTopicsResponseData> create(CreateTopicsRequestData request) {
        var answer = new CreateTopicsResponseData();
        long deadlineNanos = client.deadlineNanos(request.timeoutMs());
        return inTurns(
                        request.topics(),
                        asked -> {
                            var result =
                                    new CreatableTopicResult()
                                            .setName(asked.name())
                                            .setErrorMessage(null);
                            return client.attempt(
                                    () -> {
                                        if (request.topics().findAll(asked.name()).size() > 1)
                                            throw Code.INVALID_REQUEST.because(
                                                    "the request names the topic twice");
                                        return create(
                                                asked,
                                                request.validateOnly(),
                                                deadlineNanos,
                                                result);
                                    },
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results -> {
                    for (CreatableTopicResult each : results)
                        if (answer.topics().find(each.name()) == null) answer.topics().add(each);
                    return answer;
                });
    }

    private Promise<CreatableTopicResult> create(
            CreateTopicsRequestData.CreatableTopic asked,
            boolean onlyValidates,
            long deadlineNanos,
            CreatableTopicResult result) {
        client.requireOnTopic(Privilege.CREATE, asked.name());
        Rejection exists =
                Code.TOPIC_ALREADY_EXISTS.because("Topic '" + asked.name() + "' already exists.");
        return client.persist(deadlineNanos, () -> topics().findActive(asked.name()))
                .then(found -> {
                    if (found.isPresent()) throw exists;
                    TopicDefinition draft = draftOf(asked);
                    TablePolicy policy =
                            TopicPolicy.checkNew(
                                    draft, client.shared.node().view().nodesTakingReplicas());
                    return (onlyValidates
                                    ? Promise.of(draft)
                                    : client.persist(deadlineNanos, () -> topics().create(draft)))
                            .map(created -> {
                                if (created.incarnation() != draft.incarnation()) throw exists;
                                return result.setTopicId(ClusterCalls.idOf(created))
                                        .setNumPartitions(created.partitions())
                                        .setReplicationFactor((short) policy.replicas())
                                        .setConfigs(
                                                ConfigCalls.of(created).stream()
                                                        .map(each ->
                                                                new CreatableTopicConfigs()
                                                                        .setName(each.name())
                                                                        .setValue(each.value())
                                                                        .setReadOnly(
                                                                                each.readOnly())
                                                                        .setConfigSource(
                                                                                each
                                                                                        .configSource()))
                                                        .toList());
                            });
                });
    }

    private TopicDefinition draftOf(CreateTopicsRequestData.CreatableTopic asked) {
        if (!asked.assignments().isEmpty()) throw assignmentRefused();
        if (asked.replicationFactor() < -1 || asked.replicationFactor() == 0)
            throw Code.INVALID_REPLICATION_FACTOR.because(
                    "give a positive replication factor, or -1 for the default");
        SortedMap<String, String> configs = new TreeMap<>();
        for (CreatableTopicConfig each : asked.configs()) {
            if (each.value() == null)
                throw Code.INVALID_CONFIG.because(each.name() + " has no value");
            configs.put(each.name(), each.value());
        }
        return topics().draft(
                        asked.name(),
                        asked.numPartitions() == -1
                                ? client.shared.settings().defaultPartitions()
                                : asked.numPartitions(),
                        asked.replicationFactor(),
                        configs);
    }

    Promise<DeleteTopicsResponseData> delete(DeleteTopicsRequestData request) {
        var answer = new DeleteTopicsResponseData();
        long deadlineNanos = client.deadlineNanos(request.timeoutMs());
        return inTurns(
                        request.topicNames().stream().distinct().toList(),
                        name -> {
                            var result = new DeletableTopicResult().setName(name);
                            return client.attempt(
                                    () -> {
                                        requireOnce(name, request.topicNames().stream());
                                        client.requireOnTopic(Privilege.ADMINISTER, name);
                                        return delete(name, deadlineNanos).map(_ -> result);
                                    },
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results -> {
                    answer.responses().addAll(results);
                    return answer;
                });
    }

    private Promise<?> delete(String name, long deadlineNanos) {
        return client.persist(deadlineNanos, () -> topics().findActive(name))
                .map(found -> found.orElseThrow(Code.UNKNOWN_TOPIC_OR_PARTITION::rejection))
                .then(topic -> client.persist(deadlineNanos, () -> topics().remove(topic)));
    }

    Promise<CreatePartitionsResponseData> addPartitions(CreatePartitionsRequestData request) {
        return inTurns(
                        request.topics(),
                        asked -> {
                            var result = new CreatePartitionsTopicResult().setName(asked.name());
                            return client.attempt(
                                    () -> {
                                        if (request.topics().findAll(asked.name()).size() > 1)
                                            throw Code.INVALID_REQUEST.because(
                                                    "the request names the topic twice");
                                        client.requireOnTopic(Privilege.ADMINISTER, asked.name());
                                        return topics().latest(asked.name(), 0)
                                                .then(topic -> {
                                                    enlarged(topic.definition(), asked);
                                                    return request.validateOnly()
                                                            ? Promise.done()
                                                            : topics().revise(
                                                                            topic,
                                                                            now ->
                                                                                    enlarged(
                                                                                            now,
                                                                                            asked));
                                                })
                                                .map(_ -> result);
                                    },
                                    Code.REQUEST_TIMED_OUT,
                                    why ->
                                            result.setErrorCode(why.code().number())
                                                    .setErrorMessage(why.getMessage()));
                        })
                .map(results ->
                        new CreatePartitionsResponseData()
                                .setResults(results.stream().distinct().toList()));
    }

    private static TopicDefinition enlarged(TopicDefinition topic, CreatePartitionsTopic asked) {
        if (asked.count() <= topic.partitions())
            throw Code.INVALID_PARTITIONS.because(
                    "the topic has " + topic.partitions() + " partitions already");
        if (asked.assignments() != null && !asked.assignments().isEmpty())
            throw assignmentRefused();
        Topics.requireFewPartitions(asked.count());
        return topic.revised(asked.count(), topic.configs());
    }
}
