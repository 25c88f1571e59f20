package io.capstan.gatewaysim.redis;

import io.capstan.checker.history.Value;
import io.capstan.checker.streaming.LinearizabilityViolation;
import io.capstan.checker.streaming.StreamingLinearizabilityChecker;
import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// `GET`, `SET` and `DEL`, and compare-and-set by `WATCH` and by a script.
///
/// Laws
/// 1. Each key is linearizable.
/// 2. `EXEC` fails if a watched key was created and deleted again.
/// 3. A script that exceeds its budget changes nothing.
final class Registers implements Program {
    private static final List<String> KEYS = List.of("r0", "r1");

    /// Scripts have tabs, because blanks separate the words of a command.
    private static final String SWAP =
            ("if (redis.call('get',KEYS[1]) or '0') ~= ARGV[1] then return 0 end"
                            + " redis.call('set',KEYS[1],ARGV[2]) return 1")
                    .replace(' ', '\t');

    private static final String ENDLESS =
            "redis.call('set',KEYS[1],'-1') while true do string.rep('x',2e9) end"
                    .replace(' ', '\t');

    private final RedisClients clients;
    private final StreamingLinearizabilityChecker checker =
            new StreamingLinearizabilityChecker(Value.of(0));

    /// Every replica runs it to the end of its budget, so few runs have one.
    private boolean wantsEndlessScript;

    Registers(RedisClients clients) {
        this.clients = clients;
        wantsEndlessScript = clients.random.chance(0.25);
    }

    @Override
    public void step(Runnable done) {
        String key = clients.random.pick(KEYS);
        int kind = clients.random.below(10);
        if (wantsEndlessScript && kind == 0) runEndlessScript(key, done);
        else if (kind < 2) clients.connect(its -> read(its, key, _ -> close(its, done)));
        else if (kind < 4) write(key, done);
        else if (kind < 9) clients.connect(its -> swap(its, key, kind < 7, () -> close(its, done)));
        else clients.connect(its -> watchBriefKey(its, () -> close(its, done)));
    }

    private static void close(RedisConnection connection, Runnable done) {
        connection.close();
        done.run();
    }

    private void read(RedisConnection connection, String key, Consumer<Reply> then) {
        long process = clients.nextNumber();
        checker.read(process, Value.of(key));
        clients.call(
                connection,
                List.of("GET " + key),
                replies -> {
                    Reply reply = replies.getFirst();
                    report(
                            Replies.isAnswer(reply)
                                    ? checker.ok(process, Value.of(Replies.number(reply)))
                                    : checker.fail(process));
                    then.accept(reply);
                });
    }

    private void write(String key, Runnable done) {
        long number = clients.nextNumber();
        boolean deletes = clients.random.chance(0.25);
        checker.write(number, Value.of(key), Value.of(deletes ? 0 : number));
        clients.call(
                deletes ? "DEL " + key : "SET " + key + " " + number,
                reply -> {
                    ended(number, reply, Replies.isAnswer(reply));
                    done.run();
                });
    }

    private void swap(RedisConnection connection, String key, boolean watches, Runnable done) {
        clients.call(
                connection,
                List.of(watches ? "WATCH " + key : "PING"),
                first -> {
                    if (!Replies.isAnswer(first.getFirst())) done.run();
                    else
                        read(
                                connection,
                                key,
                                old -> {
                                    if (!Replies.isAnswer(old)) done.run();
                                    else swap(connection, key, watches, Replies.number(old), done);
                                });
                });
    }

    private void swap(
            RedisConnection connection, String key, boolean watches, long old, Runnable done) {
        long number = clients.nextNumber();
        checker.cas(number, Value.of(key), Value.of(old), Value.of(number));
        List<String> commands =
                watches
                        ? List.of("MULTI", "SET " + key + " " + number, "EXEC")
                        : List.of("EVAL " + SWAP + " 1 " + key + " " + old + " " + number);
        clients.call(
                connection,
                commands,
                replies -> {
                    Reply reply = replies.getLast();
                    if (reply instanceof Reply.Null) clients.mark(RedisPlan.Mark.EXEC_ABORTED);
                    ended(number, reply, reply instanceof Reply.Array || reply.equals(Reply.of(1)));
                    done.run();
                });
    }

    private void ended(long process, Reply reply, boolean hasWritten) {
        if (hasWritten) report(checker.ok(process));
        else report(Replies.isUnknown(reply) ? checker.info(process) : checker.fail(process));
    }

    private void report(Optional<LinearizabilityViolation> violation) {
        violation.ifPresent(found ->
                clients.check(
                        false,
                        ViolationCollector.LINEARIZABILITY,
                        "%s\n%s",
                        found,
                        String.join("\n", found.recentEvents())));
    }

    private void watchBriefKey(RedisConnection connection, Runnable done) {
        String key = "brief" + clients.nextNumber();
        clients.call(
                connection,
                List.of("WATCH " + key),
                watched ->
                        clients.call(
                                List.of("SET " + key + " 1", "DEL " + key),
                                changed ->
                                        clients.call(
                                                connection,
                                                List.of("MULTI", "GET " + key, "EXEC"),
                                                replies -> {
                                                    clients.check(
                                                            !Replies.isAnswer(watched.getFirst())
                                                                    || !Replies.isAnswer(
                                                                            changed.getFirst())
                                                                    || !(replies.getLast()
                                                                            instanceof Reply.Array),
                                                            ViolationCollector.ISOLATION,
                                                            "EXEC has run although the watched key %s was written",
                                                            key);
                                                    done.run();
                                                })));
    }

    /// The checker hears of no write, so no read may find its value.
    private void runEndlessScript(String key, Runnable done) {
        wantsEndlessScript = false;
        clients.call(
                "EVAL " + ENDLESS + " 1 " + key,
                reply -> {
                    if (reply instanceof Reply.Failure(String text) && text.startsWith("ERR"))
                        clients.mark(RedisPlan.Mark.SCRIPT_OVER_BUDGET);
                    audit(List.of(key), done);
                });
    }

    @Override
    public void audit(Runnable done) {
        audit(KEYS, done);
    }

    private void audit(List<String> keys, Runnable done) {
        if (keys.isEmpty()) done.run();
        else
            clients.connect(its ->
                    read(
                            its,
                            keys.getFirst(),
                            reply -> {
                                its.close();
                                if (Replies.isAnswer(reply))
                                    audit(keys.subList(1, keys.size()), done);
                                else clients.later(() -> audit(keys, done));
                            }));
    }
}
