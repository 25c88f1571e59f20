package io.capstan.gatewaysim.redis;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.program.ListHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Pipelines that append to a list, increment a counter, and read both.
///
/// Laws
/// 1. The list has the laws of a [ListHistory], so no command runs twice.
/// 2. No two increments get the same number, and the counter exceeds none that can have run.
/// 3. A command sees all that was answered before it was sent, and all answered commands that come
///    before it in its pipeline.
final class Pipelines implements Program {
    private static final int MAX_COMMANDS = 6;
    private static final String PUSH = "RPUSH log ";
    private static final String RANGE = "LRANGE log 0 -1";
    private static final String INCREMENT = "INCR counter";
    private static final String GET = "GET counter";

    private final RedisClients clients;
    private final ListHistory list;
    private final SortedSet<Long> increments = new TreeSet<>();
    private long highestCount;
    private long possibleIncrements;

    Pipelines(RedisClients clients) {
        this.clients = clients;
        list = new ListHistory(clients.run, Bytes.utf8("log"));
    }

    @Override
    public void step(Runnable done) {
        List<String> commands = new ArrayList<>();
        for (int i = clients.random.below(MAX_COMMANDS); i >= 0; i--) {
            String push = PUSH + clients.nextNumber();
            commands.add(clients.random.pick(List.of(push, push, RANGE, INCREMENT, GET)));
        }
        send(commands, _ -> done.run());
    }

    private void send(List<String> commands, Consumer<Boolean> then) {
        long lengthBefore = list.knownLength();
        long countBefore = highestCount;
        possibleIncrements += Collections.frequency(commands, INCREMENT);
        clients.call(
                commands,
                replies -> {
                    long length = lengthBefore;
                    long count = countBefore;
                    for (int i = 0; i < commands.size(); i++) {
                        String command = commands.get(i);
                        if (command.startsWith(PUSH))
                            length = pushed(command, replies.get(i), length);
                        else if (command.equals(RANGE)) length = listed(replies.get(i), length);
                        else count = counted(command, replies.get(i), count);
                    }
                    then.accept(replies.stream().allMatch(Replies::isAnswer));
                });
    }

    /// This and the next two take what the command must have seen, and return what the next must.
    private long pushed(String command, Reply reply, long length) {
        long number = Long.parseLong(command.substring(PUSH.length()));
        if (Replies.isUnknown(reply)) list.isUnknown(number);
        if (Replies.isRefusal(reply)) list.hadNoEffect(number);
        if (!Replies.isAnswer(reply)) return length;
        list.appended(number, Replies.number(reply) - 1, length);
        return Replies.number(reply);
    }

    private long listed(Reply reply, long length) {
        if (!Replies.isAnswer(reply)) return length;
        list.found(Replies.items(reply).stream().map(Replies::number).toList(), length);
        return Replies.items(reply).size();
    }

    private long counted(String command, Reply reply, long least) {
        boolean adds = command.equals(INCREMENT);
        if (adds && Replies.isRefusal(reply)) possibleIncrements--;
        if (!Replies.isAnswer(reply)) return least;
        long count = Replies.number(reply);
        clients.check(
                count <= possibleIncrements
                        && (adds ? count > least && increments.add(count) : count >= least),
                ViolationCollector.LINEARIZABILITY,
                "%s got %s after %s, with at most %s increments, of which others got %s",
                command,
                count,
                least,
                possibleIncrements,
                increments);
        highestCount = Math.max(highestCount, count);
        return count;
    }

    @Override
    public void audit(Runnable done) {
        send(
                List.of(RANGE, GET),
                isAnswered -> {
                    if (isAnswered) done.run();
                    else clients.later(() -> audit(done));
                });
    }
}
