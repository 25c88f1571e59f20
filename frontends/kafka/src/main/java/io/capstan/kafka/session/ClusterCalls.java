package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.TableEntry;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.store.Topics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Serves the calls that tell a client where to connect: `Metadata`, `FindCoordinator` and
/// `DescribeCluster`.
record ClusterCalls(Client client) {
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 12;

    /// KafkaJS does not say its name, but few other clients stop at this version of `Metadata`.
    private static final int VERSION_OF_KAFKAJS = 6;

    private record Described(MetadataResponseTopic answer, Optional<TopicDefinition> topic) {
        static Described of(TopicDefinition topic) {
            return new Described(
                    new MetadataResponseTopic().setName(topic.name()).setTopicId(idOf(topic)),
                    Optional.of(topic));
        }
    }

    static Uuid idOf(TopicDefinition topic) {
        return new Uuid(topic.incarnation(), Long.reverse(topic.incarnation()));
    }

    Promise<MetadataResponseData> metadata(MetadataRequestData request, int version) {
        boolean wantsAll = request.topics() == null || (version == 0 && request.topics().isEmpty());
        Promise<List<Described>> described;
        if (wantsAll)
            described = visibleTopics().map(all -> all.stream().map(Described::of).toList());
        else if (version >= FIRST_VERSION_WITH_TOPIC_IDS
                && request.topics().stream()
                        .anyMatch(asked -> !asked.topicId().equals(Uuid.ZERO_UUID)))
            described =
                    withIds(
                            request.topics().stream()
                                    .map(MetadataRequestTopic::topicId)
                                    .filter(id -> !id.equals(Uuid.ZERO_UUID))
                                    .distinct()
                                    .toList());
        else
            described =
                    Promise.all(
                            request.topics().stream()
                                    .map(MetadataRequestTopic::name)
                                    .distinct()
                                    .toList(),
                            name -> describe(name, request.allowAutoTopicCreation()));
        return described.map(topics -> {
            var brokers = new Brokers(client);
            var answer =
                    new MetadataResponseData()
                            .setClusterId(brokers.clusterId())
                            .setControllerId(brokers.self().id());
            for (Described each : topics) {
                each.topic.ifPresent(
                        topic -> each.answer.setPartitions(partitionsOf(topic, brokers)));
                answer.topics().add(each.answer);
            }
            if (version == VERSION_OF_KAFKAJS) nameOneLeader(answer, brokers);
            for (Brokers.Broker each : brokers.listed())
                answer.brokers()
                        .add(
                                new MetadataResponseBroker()
                                        .setNodeId(each.id())
                                        .setHost(each.address().host())
                                        .setPort(each.address().port())
                                        .setRack(each.rack()));
            return answer;
        });
    }

    /// When one broker fails during a send, KafkaJS leaves out the brokers that have answered. If
    /// one of them now leads the failed partitions, it drops their records and reports success.
    /// With one leader for all partitions, it repeats the whole send.
    private static void nameOneLeader(MetadataResponseData answer, Brokers brokers) {
        List<MetadataResponsePartition> all =
                answer.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
        if (all.isEmpty()) return;
        int leader = brokers.leaderBeyondCut().orElse(all.getFirst().leaderId());
        all.forEach(partition -> partition.setLeaderId(leader));
    }

    private Promise<List<TopicDefinition>> visibleTopics() {
        return client.shared
                .topics()
                .all()
                .map(all -> all.stream().filter(topic -> client.sees(topic.name())).toList());
    }

    private Promise<Described> describe(@Nullable String name, boolean mayCreate) {
        String given = Objects.requireNonNullElse(name, "");
        return client.attempt(
                () -> named(given, mayCreate).map(Described::of),
                Code.LEADER_NOT_AVAILABLE,
                why ->
                        new Described(
                                new MetadataResponseTopic()
                                        .setName(given)
                                        .setErrorCode(why.code().number()),
                                Optional.empty()));
    }

    /// As in Kafka, names beside the ids are ignored.
    private Promise<List<Described>> withIds(List<Uuid> ids) {
        return visibleTopics()
                .map(all -> {
                    Map<Uuid, Described> known = new LinkedHashMap<>();
                    for (TopicDefinition topic : all) known.put(idOf(topic), Described.of(topic));
                    return ids.stream()
                            .map(id ->
                                    known.getOrDefault(
                                            id,
                                            new Described(
                                                    new MetadataResponseTopic()
                                                            .setName(null)
                                                            .setTopicId(id)
                                                            .setErrorCode(
                                                                    Code.UNKNOWN_TOPIC_ID.number()),
                                                    Optional.empty())))
                            .toList();
                });
    }

    private Promise<TopicDefinition> named(String name, boolean mayCreate) {
        Code.INVALID_TOPIC_EXCEPTION.unless(TopicDefinition.isValidName(name));
        client.requireSees(name);
        Topics topics = client.shared.topics();
        KafkaSettings settings = client.shared.settings();
        return topics.describe(name)
                .then(found -> {
                    if (found.filter(TopicDefinition::isActive).isPresent())
                        return Promise.of(found.get());
                    Code.UNKNOWN_TOPIC_OR_PARTITION.unless(mayCreate && settings.createsTopics());
                    client.requireOnTopic(Privilege.CREATE, name);
                    return topics.create(
                            topics.draft(name, settings.defaultPartitions(), -1, new TreeMap<>()));
                });
    }

    private List<MetadataResponsePartition> partitionsOf(TopicDefinition topic, Brokers brokers) {
        Optional<TableEntry> table =
                client.shared.node().view().table(TopicDefinition.tableName(topic.name()));
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> {
                    Brokers.Holders holders = brokers.holders(table, Slot.prefixOf(partition));
                    return new MetadataResponsePartition()
                            .setPartitionIndex(partition)
                            .setLeaderId(holders.leader())
                            .setReplicaNodes(holders.replicas())
                            .setIsrNodes(holders.inSync())
                            .setOfflineReplicas(
                                    holders.replicas().stream()
                                            .filter(id -> !holders.inSync().contains(id))
                                            .toList());
                })
                .toList();
    }

    FindCoordinatorResponseData findCoordinator(FindCoordinatorRequestData request) {
        var answer = new FindCoordinatorResponseData().setErrorMessage(null);
        try {
            switch (request.keyType()) {
                case 0 -> client.requireGroup(request.key());
                case 1 -> client.requireTransactionalId(request.key());
                default ->
                        throw Code.INVALID_REQUEST.because(
                                "only groups and transactions have coordinators");
            }
        } catch (Rejection why) {
            return answer.setErrorCode(why.code().number())
                    .setErrorMessage(why.getMessage())
                    .setNodeId(-1)
                    .setPort(-1);
        }
        var brokers = new Brokers(client);
        Brokers.Broker chosen =
                brokers.withId(
                        brokers.holders(
                                        client.shared.coordinators().known(),
                                        Slot.coordinatorOf(request.key()))
                                .leader());
        return answer.setNodeId(chosen.id())
                .setHost(chosen.address().host())
                .setPort(chosen.address().port());
    }

    DescribeClusterResponseData describe() {
        var brokers = new Brokers(client);
        var answer =
                new DescribeClusterResponseData()
                        .setClusterId(brokers.clusterId())
                        .setControllerId(brokers.self().id());
        for (Brokers.Broker each : brokers.listed())
            answer.brokers()
                    .add(
                            new DescribeClusterBroker()
                                    .setBrokerId(each.id())
                                    .setHost(each.address().host())
                                    .setPort(each.address().port())
                                    .setRack(each.rack()));
        return answer;
    }
}
