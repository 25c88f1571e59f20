package io.capstan.kafka.compare;

import io.capstan.kafka.compare.Client.Answer;
import io.capstan.kafka.compare.Client.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.Struct;

/// 200 seeded calls on one subject, with topics, groups and transactional ids of their own.
final class Round {
    static final int CALLS = 200;
    static final int TIMEOUT_MILLIS = 30_000;

    /// Longer than any round, so that no answer depends on the time.
    static final int NEVER_MILLIS = 600_000;

    /// On a small machine, the last of fifty concurrent creations would exceed its timeout.
    private static final Semaphore CREATIONS = new Semaphore(6, true);

    private static final int MAX_ATTEMPTS = 40;
    private static final Pattern PASSING_ERROR =
            Pattern.compile(
                    "=(CONCURRENT_TRANSACTIONS|COORDINATOR_LOAD_IN_PROGRESS|COORDINATOR_NOT_AVAILABLE|NOT_COORDINATOR|NOT_LEADER_OR_FOLLOWER)");

    interface Subject {
        /// Makes a call, or a few.
        void step();

        /// Removes what the round has made.
        void end();
    }

    final Server server;
    final Transcript transcript = new Transcript();
    private final int seed;
    private final Random random;
    private final Client client;

    Round(Server server, int seed) {
        this.server = server;
        this.seed = seed;
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        client = new Client(server, "main", seed);
    }

    Transcript run() {
        Subject subject =
                switch (seed % 10) {
                    case 0 -> new TopicCalls(this);
                    case 1, 2, 3 -> new LogCalls(this);
                    case 4, 5, 6 -> new GroupCalls(this);
                    default -> new TransactionCalls(this);
                };
        while (transcript.calls.size() < CALLS) subject.step();
        subject.end();
        client.close();
        return transcript;
    }

    /// Makes a call, again while it meets an error that passes by itself, and notes the answer.
    Optional<ApiMessage> call(ApiMessage request, int version) {
        var call = new Call(request, version);
        Optional<Answer> answer = ask(call);
        transcript.add(call, answer);
        return answer.map(Answer::message);
    }

    /// Asks every node and joins the lists, as clients do.
    void listGroups(Call call) {
        Answer answer = ask(call).orElseThrow();
        List<Object> groups = new ArrayList<>(List.of(answer.fields().getArray("groups")));
        for (int i = 1; i < server.nodes(); i++) {
            var other = new Client(server, "lister", seed + i);
            other.send(call);
            groups.addAll(List.of(other.receive(call).orElseThrow().fields().getArray("groups")));
            other.close();
        }
        answer.fields().set("groups", groups.toArray());
        noteOwn(call, Optional.of(answer), "groups", "group_id");
    }

    /// Of the answer's list, notes only the entries whose name belongs to this round.
    void noteOwn(Call call, Optional<Answer> answer, String list, String nameField) {
        answer.ifPresent(each ->
                retain(
                        each.fields(),
                        list,
                        entry -> entry.getString(nameField).startsWith(name(""))));
        transcript.add(call, answer);
    }

    static void retain(Struct fields, String list, Predicate<Struct> wanted) {
        if (fields.get(list) instanceof Object[] entries)
            fields.set(
                    list, Arrays.stream(entries).map(Struct.class::cast).filter(wanted).toArray());
    }

    /// Makes a call without noting the answer.
    Optional<Answer> ask(Call call) {
        for (int attempt = 1; ; attempt++) {
            Optional<Answer> answer = exchange(call);
            answer.ifPresent(each -> transcript.noteId(call, each));
            if (attempt == MAX_ATTEMPTS
                    || answer.isEmpty()
                    || !PASSING_ERROR.matcher(transcript.show(answer.get().fields())).find())
                return answer;
            settle();
        }
    }

    private Optional<Answer> exchange(Call call) {
        boolean creates = call.api() == ApiKeys.CREATE_TOPICS;
        if (creates) CREATIONS.acquireUninterruptibly();
        try {
            client.send(call);
            return client.receive(call);
        } finally {
            if (creates) CREATIONS.release();
        }
    }

    void sendWithoutAnswer(ApiMessage request, int version) {
        var call = new Call(request, version);
        client.send(call);
        transcript.add(call, "sent");
        settle();
    }

    /// Kafka answers before a change of a topic, or the end of a transaction, has reached the
    /// partitions.
    void settle() {
        server.settle(() -> false);
    }

    /// A call that has failed altogether has changed nothing.
    void settleAfterSuccess() {
        if (transcript.answers.getLast().contains("error_code=NONE")) settle();
    }

    boolean exists(String topic) {
        var request =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        var answer = (MetadataResponseData) ask(new Call(request, 12)).orElseThrow().message();
        return answer.topics().find(topic).errorCode() == 0;
    }

    /// A busy Kafka needs longer for a new topic than for anything else.
    void awaitTopic(String topic) {
        for (int attempt = 1; attempt < MAX_ATTEMPTS && !exists(topic); attempt++) settle();
    }

    /// @param configs each `NAME=VALUE`
    void createTopic(String name, int partitions, List<String> configs) {
        var topic =
                new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) -1);
        for (String config : configs)
            topic.configs()
                    .add(
                            new CreatableTopicConfig()
                                    .setName(config.split("=", -1)[0])
                                    .setValue(config.split("=", -1)[1]));
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MILLIS);
        request.topics().add(topic);
        call(request, between(2, 4));
        awaitTopic(name);
        settle();
    }

    void deleteTopics(List<String> names) {
        call(
                new DeleteTopicsRequestData().setTopicNames(names).setTimeoutMs(TIMEOUT_MILLIS),
                between(1, 5));
        settleAfterSuccess();
    }

    String name(String suffix) {
        return "r" + seed + "-" + suffix;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    int between(int least, int most) {
        return least + below(most - least + 1);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[below(choices.length)];
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    /// At least one, in their order.
    <T> List<T> someOf(List<T> choices) {
        T sure = oneOf(choices);
        return choices.stream()
                .filter(each -> each.equals(sure) || oneIn(choices.size() + 1))
                .toList();
    }
}
