package io.capstan.redis.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.SimulatedRedis;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Waits, messages and outcomes in a cluster of three nodes.
@Tag("slow")
class AcrossNodesTest {
    private final SimulatedRedis redis = new SimulatedRedis(3);
    private final SimulatedRedis.Connection producer;
    private final int leader;
    private final int follower;

    AcrossNodesTest() {
        redis.connect(1).run("set k 1");
        redis.pass(2000);
        leader = redis.leader();
        follower = leader % 3 + 1;
        producer = redis.connect(follower % 3 + 1);
    }

    private SimulatedRedis.Connection blocked(String command) {
        SimulatedRedis.Connection client = redis.connect(follower).send(command);
        redis.pass(100);
        return client;
    }

    private String soon(SimulatedRedis.Connection client) {
        redis.pass(300);
        return client.socket.unread().isEmpty() ? "waits" : client.read();
    }

    @Test
    void waitingClientsAreServedInTheirOrder() {
        List<SimulatedRedis.Connection> clients =
                Stream.generate(() -> blocked("blpop other q 0")).limit(4).toList();
        producer.run("rpush q a b c");
        assertThat(clients).map(this::soon).containsExactly("[q, a]", "[q, b]", "[q, c]", "waits");
        producer.run("rpush q d");
        assertThat(soon(clients.getLast())).isEqualTo("[q, d]");
    }

    @Test
    void aPusherThatPopsAtOnceOvertakesNoWaiterOfItsNode() {
        List<SimulatedRedis.Connection> clients =
                List.of(blocked("blpop q 0"), blocked("blpop other q 0"));
        assertThat(redis.connect(follower).run("rpush q a b c", "blpop q 1"))
                .isEqualTo("3 | [q, c]");
        assertThat(clients).map(this::soon).containsExactly("[q, a]", "[q, b]");
    }

    @Test
    void waitersAreServedBeforeTheirKeyIsDeleted() {
        SimulatedRedis.Connection client = redis.connect(follower);
        for (String removal : List.of("del q s", "flushdb", "flushall", "multi;del q s;exec")) {
            var poppers = Stream.generate(() -> blocked("blpop q 0")).limit(6).toList();
            SimulatedRedis.Connection reader = blocked("xread block 0 streams s $");
            String pushes = "eval \"redis.call('rpush', 'q', 1, 1, 1, 1, 1, 1)\" 0;xadd s 1 f v;";
            client.run((pushes + removal).split(";"));
            assertThat(poppers).map(this::soon).as(removal).containsOnly("[q, 1]");
            assertThat(soon(reader)).isEqualTo("[[s, [[1-0, [f, v]]]]]");
        }
    }

    @Test
    void theCommandsOfAClientThatHasClosedStillRun() {
        SimulatedRedis.Connection client = redis.connect(follower);
        client.send("multi\nincr n\nexec\n".repeat(20), "blpop q 0", "del n").socket.close();
        redis.pass(2000);
        assertThat(producer.run("get n")).isEqualTo("20");
        assertThat(redis.connect(follower).run("client list")).doesNotContain("blpop");
    }

    @Test
    void theBacklogOfAClientThatReadNoRepliesEndsWithItsConnection() {
        producer.run("setrange large 1000000 x");
        SimulatedRedis.Connection deaf = redis.connect(follower);
        deaf.socket.setReading(false);
        for (String requests : List.of("get large\n".repeat(20), "ping\n".repeat(5000), "incr n")) {
            deaf.send(requests);
            redis.pass(1000);
        }
        deaf.socket.close();
        redis.pass(2000);
        assertThat(producer.run("exists n")).isEqualTo("0");
    }

    @Test
    void notificationsAreSetForOtherDatabasesAndLaterOnes() {
        producer.run("select 1", "set k 1", "select 0", "config set notify-keyspace-events Ex");
        for (String select : List.of("select 1", "select 2"))
            assertThat(redis.connect(follower).run(select, "config get notify-*")).endsWith("xE]");
    }

    @Test
    void aConsumerGetsABacklogBeyondTheLimitsInParts() {
        redis.set("redis.max_memory", "8MiB");
        producer.run("xgroup create s g 0 mkstream");
        for (int id = 1; id <= 6; id++)
            producer.run(
                    "eval \"redis.call('xadd', 's', " + id + ", 'f', string.rep('x', 800000))\" 0");
        assertThat(idsIn(producer.run("xread streams s 0"))).isEqualTo("1234");
        assertThat(idsIn(producer.run("xreadgroup group g c count 5000 streams s >")))
                .isEqualTo("1");
        assertThat(idsIn(producer.run("xreadgroup group g c block 1 streams s >")))
                .isEqualTo("23456");
        assertThat(producer.run("xreadgroup group g c streams s 0")).startsWith("-ERR");
    }

    private static String idsIn(String reply) {
        return reply.replaceAll("[^1-9]+", "");
    }

    @Test
    void aClientThatMovesToAListDoesNotTakeTheTurnOfOneThatWaitsForIt() {
        blocked("blmove from to left left 0");
        SimulatedRedis.Connection popper = blocked("blpop to 0");
        producer.run("rpush to a");
        assertThat(soon(popper)).isEqualTo("[to, a]");
    }

    @Test
    void aWaitEndsAtItsTimeoutAndThePipelineGoesOn() {
        SimulatedRedis.Connection client = blocked("bzpopmin z 0.5").send("ping");
        assertThat(soon(client) + soon(client) + client.read()).isEqualTo("waitsnilPONG");
    }

    @Test
    void waitersAndSubscribersOutlastTheLeader() {
        SimulatedRedis.Connection worker = blocked("brpop q 0");
        SimulatedRedis.Connection reader = blocked("xread block 0 streams s $");
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        subscriber.run("subscribe news");
        redis.crash(leader, 60_000);
        assertThat(producer.run("lpush q job", "xadd s 1-1 f v", "publish news up"))
                .isEqualTo("1 | 1-1 | 1");
        assertThat(List.of(worker.read(), reader.read(), subscriber.read()))
                .containsExactly("[q, job]", "[[s, [[1-1, [f, v]]]]]", "[message, news, up]");
    }

    @Test
    void aJobReturnsIfItsWorkerLeftDuringAFailover() {
        producer.run("rpush q a b");
        redis.crash(leader, 60_000);
        blocked("blpop q 0").socket.close();
        redis.pass(10_000);
        assertThat(producer.run("lrange q 0 -1")).isEqualTo("[a, b]");
    }

    @Test
    void aJobThatCannotReturnIsInTheLog() {
        producer.run("rpush q a");
        redis.cluster.world().node(leader).pause(0, 400_000_000L);
        blocked("blpop q 0").socket.close();
        blocked("set q text");
        redis.pass(2_000);
        assertThat(redis.cluster.events())
                .anyMatch(line -> line.matches(".*popped from 'q' in redis.0 .*WRONGTYPE.*"));
    }

    @Test
    void aStoppingNodeStillSendsTheJobThatItHasPopped() {
        producer.run("rpush q a");
        redis.crash(leader, 60_000);
        SimulatedRedis.Connection worker = blocked("blpop q 0");
        redis.connect(follower).run("client kill type normal");
        assertThat(worker.read() + worker.read()).isEqualTo("[q, a]closed");
    }

    @Test
    void aWriteWithoutAMajorityIsUnknownAndOnlyReadonlyReadsGoOn() {
        SimulatedRedis.Connection client = redis.connect(leader);
        for (int place = 1; place <= 3; place++) if (place != leader) redis.crash(place, 80_000);
        assertThat(client.run("incr n")).startsWith("-UNKNOWN ");
        assertThat(client.run("get k")).startsWith("-TRYAGAIN ");
        assertThat(client.run("readonly", "get k")).isEqualTo("OK | 1");
    }

    @Test
    void aSubscriberGetsExactlyTheMessagesOfItsTime() {
        blocked("subscribe other");
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        assertThat(producer.run("publish news early")).isEqualTo("0");
        assertThat(subscriber.run("psubscribe n*")).isEqualTo("[psubscribe, n*, 1]");
        assertThat(subscriber.run("get k")).startsWith("-ERR Can't execute 'get'");
        assertThat(
                        producer.run(
                                "eval \"return redis.call('publish', 'news', 'now')\" 0",
                                "pubsub numpat"))
                .isEqualTo("1 | 1");
        assertThat(subscriber.run("punsubscribe", "ping") + subscriber.read())
                .isEqualTo("[pmessage, n*, news, now] | [punsubscribe, n*, 0]PONG");
        assertThat(producer.run("publish news late")).isEqualTo("0");
    }

    @Test
    void aPipelineOfSubscriptionsDoesNotLagBehindOtherClients() {
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        for (int i = 1; i <= 500; i++) subscriber.send("subscribe task" + i);
        redis.pass(100);
        assertThat(producer.run("publish task500 done")).isEqualTo("1");
        for (int i = 1; i <= 500; i++)
            assertThat(subscriber.read()).isEqualTo("[subscribe, task" + i + ", " + i + "]");
        assertThat(subscriber.read()).isEqualTo("[message, task500, done]");
    }

    @Test
    void aSubscriptionThatWaitsItsTurnGetsTheMessagesSinceItsArrivalOnce() {
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        subscriber.run("hello 3", "subscribe again");
        subscriber.send("blpop q 2", "unsubscribe again", "subscribe again late", "ping");
        redis.pass(1000);
        producer.run("publish late 1", "publish again 2");
        assertThat(Stream.generate(subscriber::read).limit(7).collect(Collectors.joining()))
                .isEqualTo(
                        "<message, again, 2>nil<unsubscribe, again, 0><subscribe, again, 1><subscribe, late, 2><message, late, 1>PONG");
    }

    @Test
    void changesOfSubscriptionsInAPipelineKeepTheirOrder() {
        String tooLong = "subscribe " + "x".repeat(9000);
        assertThat(
                        redis.connect(follower)
                                .run(
                                        "subscribe a",
                                        "subscribe b",
                                        "unsubscribe a",
                                        tooLong,
                                        "subscribe c",
                                        "unsubscribe b",
                                        "subscribe b"))
                .isEqualTo(
                        "[subscribe, a, 1] | [subscribe, b, 2] | [unsubscribe, a, 1] | -ERR a channel or pattern has at most 8192 bytes | [subscribe, c, 2] | [unsubscribe, b, 1] | [subscribe, b, 2]");
        assertThat(producer.run("pubsub numsub a b c")).isEqualTo("[a, 0, b, 1, c, 1]");
    }

    @Test
    void messagesComeFromADatabaseThatIsNewerThanTheSubscription() {
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        subscriber.run("subscribe news");
        producer.run("select 5", "publish news first");
        assertThat(subscriber.read()).isEqualTo("[message, news, first]");
    }

    @Test
    void theSubscribersOfADeadNodeStopCounting() {
        redis.connect(follower).run("subscribe news");
        redis.pass(45_000);
        assertThat(producer.run("pubsub numsub news")).isEqualTo("[news, 1]");
        redis.crash(follower, 80_000);
        redis.pass(31_000);
        assertThat(producer.run("pubsub numsub news")).isEqualTo("[news, 0]");
    }

    @Test
    void anExpiryIsAnnouncedWithoutARead() {
        SimulatedRedis.Connection subscriber = redis.connect(follower);
        subscriber.run("subscribe __keyevent@0__:expired");
        assertThat(
                        producer.run(
                                "config set notify-keyspace-events Egx",
                                "set s 1 px 500",
                                "config get notify-*"))
                .isEqualTo("OK | OK | [notify-keyspace-events, gxE]");
        assertThat(subscriber.read()).isEqualTo("[message, __keyevent@0__:expired, s]");
    }

    @Test
    void aSubscriberThatNeverReadsIsDisconnected() {
        SimulatedRedis.Connection deaf = redis.connect(follower);
        for (int stars = 1; stars <= 270; stars++) deaf.run("psubscribe " + "*".repeat(stars));
        deaf.socket.setReading(false);
        producer.sendWords("publish", "news", "x".repeat(128 << 10));
        assertThat(producer.read()).isEqualTo("270");
        redis.pass(1000);
        assertThat(producer.run("publish news more")).isEqualTo("0");
    }
}
