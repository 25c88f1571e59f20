package io.capstan.gatewaysim.redis;

import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Clients that block without a timeout through all faults: on a list, and on a stream's group.
///
/// Law: once faults have ended, nothing stays in a key for long while clients block on it. Gateways
/// also retry every five seconds, so a lost wake-up shows only as such a delay.
final class BlockedClients implements Program {
    private static final int CLIENTS_PER_KEY = 2;
    private static final long MAX_DELAY_MILLIS = 1_500;

    /// Until then a gateway may still wait for an answer that a fault has swallowed.
    private static final long SETTLING_MILLIS = 12_000;

    private static final int ROUNDS = 3;

    private static final List<String> TAKES =
            List.of("BRPOP wake 0", "XREADGROUP GROUP g c COUNT 1 BLOCK 0 NOACK STREAMS wakes >");
    private static final List<String> ADDS =
            List.of("LPUSH wake 1 2 3", "XADD wakes * f 1", "XADD wakes * f 2");

    private final RedisClients clients;
    private final List<RedisConnection> connections = new ArrayList<>();
    private long interruptions;
    private boolean isStopped;

    BlockedClients(RedisClients clients) {
        this.clients = clients;
    }

    @Override
    public void prepare(Runnable done) {
        clients.createGroup(
                "wakes",
                () -> {
                    for (int i = 0; i < CLIENTS_PER_KEY; i++) TAKES.forEach(this::connect);
                    done.run();
                });
    }

    private void connect(String command) {
        clients.connect(connection -> {
            connections.add(connection);
            block(connection, command);
        });
    }

    private void block(RedisConnection connection, String command) {
        if (isStopped) connection.close();
        else
            connection.send(
                    List.of(command),
                    replies -> {
                        clients.log(command, replies);
                        clients.checkError(List.of(command), replies.getFirst());
                        if (Replies.isAnswer(replies.getFirst())) {
                            block(connection, command);
                            return;
                        }
                        interruptions++;
                        connection.close();
                        connections.remove(connection);
                        clients.later(() -> connect(command));
                    });
    }

    @Override
    public void step(Runnable done) {
        clients.call(clients.random.pick(ADDS), _ -> done.run());
    }

    @Override
    public void audit(Runnable done) {
        clients.after(SETTLING_MILLIS, () -> audit(ROUNDS, done));
    }

    private void audit(int rounds, Runnable done) {
        if (rounds == 0) {
            isStopped = true;
            connections.forEach(RedisConnection::close);
            done.run();
            return;
        }
        long before = interruptions;
        clients.call(
                ADDS,
                added ->
                        clients.after(
                                MAX_DELAY_MILLIS,
                                () ->
                                        clients.call(
                                                List.of("LLEN wake", "XINFO GROUPS wakes"),
                                                left -> {
                                                    boolean counts =
                                                            interruptions == before
                                                                    && Stream.concat(
                                                                                    added.stream(),
                                                                                    left.stream())
                                                                            .allMatch(
                                                                                    Replies
                                                                                            ::isAnswer);
                                                    if (counts) check(left);
                                                    audit(counts ? rounds - 1 : rounds, done);
                                                })));
    }

    private void check(List<Reply> left) {
        long elements = Replies.number(left.getFirst());
        long lag =
                Replies.number(Replies.items(Replies.items(left.getLast()).getFirst()).getLast());
        clients.check(
                elements == 0 && lag == 0,
                ViolationCollector.LIVENESS,
                "%s elements and %s entries were still there after %s ms, although clients block",
                elements,
                lag,
                MAX_DELAY_MILLIS);
    }
}
