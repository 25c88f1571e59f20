package io.capstan.gatewaysim.redis;

import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Publishers, and subscribers that subscribe again, at any node, when their connection has closed.
///
/// A message is *due* for a subscription if it was sent after `SUBSCRIBE` was answered, and
/// acknowledged.
///
/// Laws
/// 1. A subscription gets no message twice, and none that was refused.
/// 2. Before a message it gets all due ones that were acknowledged before that was sent, or that
///    come earlier in its pipeline.
/// 3. While its connection stays open, it gets all due messages.
final class Messages implements Program {
    private static final int SUBSCRIBERS = 3;
    private static final int MAX_MESSAGES_AT_ONCE = 3;
    private static final long MAX_DELAY_MILLIS = 3_000;

    /// The messages of one pipeline have the same times.
    private record Publication(long number, long begun, long ended, Reply reply) {
        boolean precedes(Publication other) {
            return ended < other.begun || (begun == other.begun && number < other.number);
        }
    }

    private record Subscription(RedisConnection connection, long since, List<Long> received) {}

    private final RedisClients clients;
    private final SortedMap<Long, Publication> publications = new TreeMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private boolean isStopped;

    Messages(RedisClients clients) {
        this.clients = clients;
    }

    @Override
    public void prepare(Runnable done) {
        for (int i = 0; i < SUBSCRIBERS; i++)
            subscribe(i == 0 ? "PSUBSCRIBE n*" : "SUBSCRIBE news");
        done.run();
    }

    private void subscribe(String command) {
        clients.connect(connection ->
                clients.call(
                        connection,
                        List.of(command),
                        replies -> {
                            List<Long> received = new ArrayList<>();
                            connection.onMessage(message -> {
                                if (Replies.isAnswer(message))
                                    received.add(Replies.number(Replies.items(message).getLast()));
                            });
                            if (Replies.isAnswer(replies.getFirst()))
                                subscriptions.add(
                                        new Subscription(
                                                connection, clients.nextNumber(), received));
                            else connection.close();
                            renewOnceClosed(connection, command);
                        }));
    }

    private void renewOnceClosed(RedisConnection connection, String command) {
        clients.later(() -> {
            if (isStopped) connection.close();
            else if (connection.isClosed()) subscribe(command);
            else renewOnceClosed(connection, command);
        });
    }

    @Override
    public void step(Runnable done) {
        List<Long> numbers =
                Stream.generate(clients::nextNumber)
                        .limit(clients.random.between(1, MAX_MESSAGES_AT_ONCE))
                        .toList();
        long begun = clients.nextNumber();
        clients.call(
                numbers.stream().map(number -> "PUBLISH news " + number).toList(),
                replies -> {
                    long ended = clients.nextNumber();
                    for (int i = 0; i < numbers.size(); i++)
                        publications.put(
                                numbers.get(i),
                                new Publication(numbers.get(i), begun, ended, replies.get(i)));
                    done.run();
                });
    }

    @Override
    public void audit(Runnable done) {
        step(() ->
                clients.after(
                        MAX_DELAY_MILLIS,
                        () -> {
                            subscriptions.forEach(this::check);
                            isStopped = true;
                            done.run();
                        }));
    }

    private void check(Subscription subscription) {
        List<Publication> missing = new ArrayList<>(publications.values());
        missing.removeIf(sent -> sent.begun < subscription.since || !Replies.isAnswer(sent.reply));
        for (long number : subscription.received) {
            Publication got = Objects.requireNonNull(publications.get(number));
            missing.remove(got);
            clients.mark(RedisPlan.Mark.MESSAGE_RECEIVED);
            clients.check(
                    Collections.frequency(subscription.received, number) == 1
                            && !Replies.isRefusal(got.reply)
                            && missing.stream().noneMatch(sent -> sent.precedes(got)),
                    ViolationCollector.FEED,
                    "a subscriber got %s in %s, while %s were due",
                    got,
                    subscription.received,
                    missing.stream().map(Publication::number).toList());
        }
        clients.check(
                subscription.connection.isClosed() || missing.isEmpty(),
                ViolationCollector.FEED,
                "a subscriber that is still connected has not got %s",
                missing);
    }
}
