package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.kafka.log.LogSteps;
import io.capstan.serving.session.User;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Appends batches to partitions in the order in which this node got them. A partition has one step
/// under way for each user, which takes all that has waited for the last one.
public final class Appender {
    /// A step has no more, unless one batch has.
    private static final int MAX_BYTES = 768 << 10;

    private static final int MAX_BATCHES = 64;

    private record Destination(long incarnation, int partition, User user) {}

    private record Waiting(Topic topic, LogSteps.Entry entry, Promise<LogSteps.Appended> result) {}

    private final Topics topics;
    private final Map<Destination, ArrayDeque<Waiting>> queues = new LinkedHashMap<>();

    Appender(Topics topics) {
        this.topics = topics;
    }

    public Promise<LogSteps.Appended> append(
            Topic topic, int partition, User user, LogSteps.Entry entry) {
        var destination = new Destination(topic.incarnation(), partition, user);
        var waiting = new Waiting(topic, entry, new Promise<>());
        boolean isIdle = !queues.containsKey(destination);
        ArrayDeque<Waiting> queue = queues.computeIfAbsent(destination, _ -> new ArrayDeque<>());
        queue.add(waiting);
        if (isIdle) sendNext(destination, queue);
        return waiting.result;
    }

    private void sendNext(Destination destination, ArrayDeque<Waiting> queue) {
        if (queue.isEmpty()) {
            queues.remove(destination);
            return;
        }
        List<Waiting> sent = takeFrom(queue);
        Topic topic = sent.getLast().topic;
        var step =
                new LogSteps.Append(
                        destination.incarnation, sent.stream().map(Waiting::entry).toList());
        topics.run(topic, topic.place(destination.partition, Optional.of(destination.user)), step)
                .whenDone(
                        results -> {
                            if (results.getFirst().revision() != topic.definition().revision())
                                topics.forget(topic.definition().name());
                            sendNext(destination, queue);
                            for (int i = 0; i < sent.size(); i++)
                                sent.get(i).result.complete(results.get(i));
                        },
                        why -> {
                            // The later batches fail too, or they would come before the retry of
                            // these.
                            queues.remove(destination);
                            sent.forEach(each -> each.result.fail(why));
                            queue.forEach(each -> each.result.fail(why));
                        });
    }

    private static List<Waiting> takeFrom(ArrayDeque<Waiting> queue) {
        List<Waiting> taken = new ArrayList<>();
        for (int bytes = 0;
                !queue.isEmpty() && taken.size() < MAX_BATCHES;
                taken.add(queue.remove())) {
            bytes += queue.element().entry.batch().bytes().length();
            if (bytes > MAX_BYTES && !taken.isEmpty()) break;
        }
        return taken;
    }
}
