package io.capstan.kafka.compare;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.types.Struct;

/// Creates, describes, changes and deletes topics.
///
/// Intended: a call has at most one fault for each topic, since the servers check in different
/// orders.
final class TopicCalls implements Round.Subject {
    private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

    private record Config(String name, String value) {}

    private static final List<Config> VALID =
            configs(
                    "cleanup.policy=compact",
                    "cleanup.policy=delete",
                    "cleanup.policy=compact,delete",
                    "retention.ms=-1",
                    "retention.ms=86400000",
                    "retention.bytes=1000000",
                    "segment.ms=3600000",
                    "segment.bytes=52428800",
                    "max.message.bytes=2000",
                    "delete.retention.ms=0",
                    "min.compaction.lag.ms=1000",
                    "max.compaction.lag.ms=60000",
                    "min.cleanable.dirty.ratio=0.25",
                    "min.insync.replicas=1",
                    "message.timestamp.type=LogAppendTime",
                    "message.timestamp.after.max.ms=1000",
                    "message.timestamp.before.max.ms=1000",
                    "compression.type=producer",
                    "compression.type=lz4",
                    "flush.messages=1",
                    "unclean.leader.election.enable=false");
    private static final List<Config> INVALID =
            configs(
                    "cleanup.policy=shred",
                    "retention.ms=soon",
                    "retention.ms=-2",
                    "retention.ms=",
                    "segment.ms=0",
                    "segment.bytes=10",
                    "max.message.bytes=-1",
                    "delete.retention.ms=-1",
                    "min.cleanable.dirty.ratio=2",
                    "min.insync.replicas=0",
                    "message.timestamp.type=Never",
                    "compression.type=zip",
                    "unclean.leader.election.enable=perhaps",
                    "no.such.config=1");
    private static final List<String> NAMES = VALID.stream().map(Config::name).distinct().toList();

    private final Round round;
    private final List<String> topics;

    TopicCalls(Round round) {
        this.round = round;
        topics =
                List.of(
                        round.name("a"),
                        round.name("B_c"),
                        round.name("d.e"),
                        (round.name("") + "l".repeat(249)).substring(0, 249));
    }

    private static List<Config> configs(String... each) {
        return Arrays.stream(each)
                .map(text -> text.split("=", -1))
                .map(parts -> new Config(parts[0], parts[1]))
                .toList();
    }

    @Override
    public void step() {
        switch (round.below(20)) {
            case 0, 1, 2, 3 -> create();
            case 4 -> round.deleteTopics(names());
            case 5, 6 -> addPartitions();
            case 7, 8, 9 -> alterIncrementally();
            case 10 -> alter();
            case 11, 12, 13, 14 -> describeConfigs();
            case 15, 16, 17, 18 -> metadata();
            default -> round.call(new DescribeClusterRequestData(), 0);
        }
    }

    @Override
    public void end() {
        round.deleteTopics(topics);
    }

    private List<String> names() {
        if (round.oneIn(10))
            return List.of(round.oneOf(".", "..", "a b", "ä", "a/b", "l".repeat(250)));
        if (round.oneIn(30)) return List.of(topics.getFirst(), topics.getFirst());
        return round.someOf(topics);
    }

    private List<Config> configs(boolean mayBeInvalid) {
        List<Config> configs = new ArrayList<>();
        for (int i = round.below(3); i > 0; i--) {
            Config config = round.oneOf(mayBeInvalid && round.oneIn(4) ? INVALID : VALID);
            if (configs.stream().noneMatch(each -> each.name.equals(config.name)))
                configs.add(config);
        }
        return configs;
    }

    private void create() {
        var request =
                new CreateTopicsRequestData()
                        .setTimeoutMs(Round.TIMEOUT_MILLIS)
                        .setValidateOnly(round.oneIn(4));
        for (String name : names()) {
            var topic =
                    new CreatableTopic()
                            .setName(name)
                            .setNumPartitions(round.oneOf(1, 2, 3, -1))
                            .setReplicationFactor(round.oneOf((short) 1, (short) -1));
            int fault = topics.contains(name) ? round.below(10) : -1;
            configs(fault > 2)
                    .forEach(each ->
                            topic.configs()
                                    .add(
                                            new CreatableTopicConfig()
                                                    .setName(each.name)
                                                    .setValue(fault == 2 ? null : each.value)));
            if (fault == 0) topic.setNumPartitions(round.oneOf(0, -2));
            if (fault == 1) topic.setReplicationFactor(round.oneOf((short) 0, (short) -2));
            request.topics().add(topic);
        }
        var call = new Client.Call(request, round.between(2, 7));
        var answer = round.ask(call);
        // Intended: Kafka also lists the configs of features that Capstan lacks.
        if (call.version() >= 5)
            answer.ifPresent(each -> {
                for (Object topic : (Object[]) each.fields().get("topics"))
                    Round.retain(
                            (Struct) topic,
                            "configs",
                            config -> NAMES.contains(config.getString("name")));
            });
        round.transcript.add(call, answer);
        if (request.validateOnly() || answer.isEmpty()) return;
        for (var topic : ((CreateTopicsResponseData) answer.get().message()).topics())
            if (topic.errorCode() == 0) round.awaitTopic(topic.name());
    }

    private void addPartitions() {
        var request =
                new CreatePartitionsRequestData()
                        .setTimeoutMs(Round.TIMEOUT_MILLIS)
                        .setValidateOnly(round.oneIn(4));
        for (String name : names())
            request.topics()
                    .add(
                            new CreatePartitionsTopic()
                                    .setName(name)
                                    .setCount(round.between(0, 5))
                                    .setAssignments(null));
        round.call(request, round.between(0, 3));
        if (!request.validateOnly()) round.settleAfterSuccess();
    }

    private void alterIncrementally() {
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(round.oneIn(5));
        for (String name : names()) {
            var resource =
                    new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(TOPIC)
                            .setResourceName(name);
            boolean exists = round.exists(name);
            for (Config each : configs(exists))
                resource.configs()
                        .add(
                                new IncrementalAlterConfigsRequestData.AlterableConfig()
                                        .setName(each.name)
                                        .setValue(each.value)
                                        .setConfigOperation(
                                                (byte)
                                                        (each.name.equals("cleanup.policy")
                                                                        || (exists
                                                                                && round.oneIn(8))
                                                                ? round.below(4)
                                                                : round.oneOf(0, 0, 1))));
            request.resources().add(resource);
        }
        round.call(request, round.between(0, 1));
        if (!request.validateOnly()) round.settleAfterSuccess();
    }

    private void alter() {
        var request = new AlterConfigsRequestData().setValidateOnly(round.oneIn(5));
        // Kafka never answers if this call names a topic twice.
        for (String name : names().stream().distinct().toList()) {
            var resource =
                    new AlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(TOPIC)
                            .setResourceName(name);
            configs(round.exists(name))
                    .forEach(each ->
                            resource.configs()
                                    .add(
                                            new AlterConfigsRequestData.AlterableConfig()
                                                    .setName(each.name)
                                                    .setValue(each.value)));
            request.resources().add(resource);
        }
        round.call(request, round.between(0, 2));
        if (!request.validateOnly()) round.settleAfterSuccess();
    }

    private void describeConfigs() {
        var request = new DescribeConfigsRequestData();
        for (String name : names())
            request.resources()
                    .add(
                            new DescribeConfigsResource()
                                    .setResourceType(TOPIC)
                                    .setResourceName(name)
                                    .setConfigurationKeys(
                                            round.oneIn(3)
                                                    ? NAMES
                                                    : List.of(
                                                            round.oneOf(NAMES),
                                                            "cleanup.policy",
                                                            "no.such.config")));
        round.call(request, round.between(1, 4));
    }

    private void metadata() {
        int version = round.between(0, 12);
        var request = new MetadataRequestData();
        if (round.oneIn(5)) {
            var call = new Client.Call(version == 0 ? request : request.setTopics(null), version);
            round.noteOwn(call, round.ask(call), "topics", "name");
            return;
        }
        request.setAllowAutoTopicCreation(version < 4 || round.oneIn(5));
        names().forEach(name -> request.topics().add(new MetadataRequestTopic().setName(name)));
        if (request.allowAutoTopicCreation()) {
            // Intended: Kafka creates a missing topic in the background, and answers with an error
            // meanwhile.
            round.ask(new Client.Call(request, version));
            for (MetadataRequestTopic each : request.topics())
                if (topics.contains(each.name())) round.awaitTopic(each.name());
        }
        round.call(request, version);
    }
}
