package io.capstan.redis.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.SimulatedRedis;
import io.capstan.redis.command.Command;
import io.capstan.redis.data.ChannelCommands;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.resp.RequestReader;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Framing, pipelines and transactions.
class RedisSessionTest {
    private final SimulatedRedis redis = new SimulatedRedis(1);
    private final SimulatedRedis.Connection client = redis.connect(1);

    @Test
    void aRequestMayBeCutAtEveryByte() {
        String requests =
                "*0\r\n\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\na\r\nb\r\nappend k \"\\x41 c\"\n*2\r\n$3\r\nget\r\n$1\r\nk\r\n";
        for (char next : requests.toCharArray())
            client.socket.send(Texts.bytes(String.valueOf(next)));
        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly("OK", "7", "a\r\nbA c");
    }

    @Test
    void aMalformedRequestEndsTheConnectionAfterTheEarlierReplies() {
        for (String bad :
                List.of(
                        "*x",
                        "*1\r\n$-5",
                        "*1\r\n:1",
                        "*1\r\n$1\r\nabc",
                        "*1\r\n$600000000",
                        "get \"k",
                        "x".repeat(70_000))) {
            SimulatedRedis.Connection other = redis.connect(1).send("incr n", bad, "del n");
            assertThat(other.read()).matches("\\d");
            assertThat(other.read()).startsWith("-ERR Protocol error: ");
            assertThat(other.read()).isEqualTo("closed");
        }
        assertThat(client.run("get n")).isEqualTo("7");
    }

    @Test
    void aBrowsersPostRunsNoCommand() {
        client.send("POST / HTTP/1.1", "Host: localhost", "", "set k 1");
        assertThat(client.read() + client.read()).endsWith("closed");
        assertThat(redis.connect(1).run("get k")).isEqualTo("nil");
    }

    @Test
    @Tag("slow")
    void anOversizedRequestIsRefusedAndTheNextOneServed() {
        client.sendWords("set", "k", "x".repeat(RequestReader.MAX_REQUEST_BYTES));
        client.sendWords("set", "k", "x".repeat(4_000_000));
        assertThat(client.read() + " | " + client.read())
                .isEqualTo("-ERR a command has at most 67108864 bytes | OK");
        assertThat(client.run("get k")).hasSize(4_000_000);
    }

    @Test
    void aReplyThatIsTooLongFailsAloneAndChangesNothing() {
        redis.set("redis.max_memory", "8MiB");
        for (int i = 0; i < 3; i++) client.sendWords("rpush", "l", "x".repeat(1_500_000));
        for (int i = 0; i < 3; i++) client.read();
        assertThat(client.run("incr n", "lpop l 3", "incr n", "llen l"))
                .matches("1 \\| -ERR .*redis.max_memory.* \\| 2 \\| 3");
    }

    @Test
    void anEndlessScriptFailsAloneAndChangesNothing() {
        SimulatedRedis.Connection other = redis.connect(1);
        client.run("set n 0");
        other.send("incr n");
        assertThat(
                        client.run(
                                "incr m",
                                "eval \"redis.call('incr', 'n') string.rep('x', 2e9)\" 0",
                                "incr m"))
                .matches("1 \\| -ERR .* \\| 2");
        assertThat(other.read() + client.run("get n")).isEqualTo("11");
    }

    @Test
    void aLongPipelineKeepsItsOrderAcrossDatabasesAndErrors() {
        assertThat(
                        client.run(
                                "set a 1",
                                "select 1",
                                "get a",
                                "nope",
                                "set a 2",
                                "select 0",
                                "get a",
                                "ping"))
                .isEqualTo(
                        "OK | OK | nil | -ERR unknown command 'nope', with args beginning with:  | OK | OK | 1 | PONG");
        assertThat(client.run(Collections.nCopies(1000, "incr n").toArray(String[]::new)))
                .isEqualTo(
                        IntStream.rangeClosed(1, 1000)
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(" | ")));
        assertThat(client.run("flushall", "dbsize", "select 1", "dbsize"))
                .isEqualTo("OK | 0 | OK | 0");
    }

    @Test
    void aTransactionGoesOnAfterAFailingCommandButNotAfterARefusedOne() {
        assertThat(
                        client.run(
                                "multi",
                                "set k a",
                                "incr k",
                                "echo hi",
                                "blpop l 0",
                                "get k",
                                "exec"))
                .endsWith("[OK, -ERR value is not an integer or out of range, hi, nil, a]");
        assertThat(client.run("multi", "del k", "get", "exec", "get k"))
                .matches(".*-EXECABORT.* \\| a");
        assertThat(client.run("multi", "select 2", "del k", "exec", "get k"))
                .matches(".*-EXECABORT.* \\| a");
    }

    @Test
    void aWatchedKeyThatAnotherClientChangesStopsTheTransaction() {
        client.run("watch k");
        redis.connect(1).run("set k theirs");
        assertThat(client.run("multi", "set k mine", "exec", "get k")).endsWith("nil | theirs");
        assertThat(client.run("watch k", "multi", "set k mine", "exec")).endsWith("[OK]");
    }

    @Test
    void helloChoosesTheTypesOfReplies() {
        assertThat(client.run("hset h f v", "hgetall h")).isEqualTo("1 | [f, v]");
        assertThat(client.run("hello 3 setname me", "hgetall h", "client getname"))
                .contains("proto, 3")
                .endsWith("{f, v} | me");
        assertThat(client.run("hello 4")).startsWith("-NOPROTO");
    }

    @Test
    void shardedChannelsHaveNamesOfTheirOwn() {
        assertThat(client.run("psubscribe *", "ssubscribe a")).endsWith("[ssubscribe, a, 1]");
        assertThat(redis.connect(1).run("spublish a x", "publish a y", "pubsub shardnumsub a"))
                .isEqualTo("1 | 1 | [a, 1]");
        assertThat(client.read() + client.read()).isEqualTo("[smessage, a, x][pmessage, *, a, y]");
    }

    @Test
    void aClientCanDoWithoutReplies() {
        client.send(
                "client reply skip",
                "incr n",
                "incr n",
                "client reply off",
                "incr n",
                "client reply on",
                "get n");
        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly("2", "OK", "3");
    }

    @Test
    void aFullDiskTakesTheDeletionsAtTheBeginningOfAPipeline() {
        client.run("mset a 1 b 2");
        redis.cluster.world().node(1).devices().disk().reportFree(1 << 19);
        redis.pass(2000);
        assertThat(client.run("del a", "set c 3", "del b")).matches("1 \\| -OOM .* \\| 1");
    }

    @Test
    void aNodeTakesOnlySoManyBytesOfPatterns() {
        for (int i = 0; i < 32; i++) client.run("psubscribe " + i + "x".repeat(8_000));
        SimulatedRedis.Connection other = redis.connect(1);
        assertThat(other.run("psubscribe " + "y".repeat(8_000)))
                .startsWith("-ERR the clients of a node");
        client.socket.close();
        redis.pass(100);
        assertThat(other.run("psubscribe " + "y".repeat(8_000))).startsWith("[psubscribe");
    }

    @Test
    void clientsCannotSendTheGatewaysOwnCommands() {
        assertThat(client.run(ChannelCommands.LISTEN + " 1")).startsWith("-ERR unknown command");
        assertThat(client.run("eval \"return redis.call('" + SessionSteps.SIZES + "')\" 0"))
                .startsWith("-ERR Unknown");
    }

    @Test
    void infoTellsWhatJobQueuesAskFor() {
        client.run("set a 1", "set b 1 ex 100");
        assertThat(client.run("info"))
                .contains(
                        "redis_version:7.2.",
                        "\nos:Linux",
                        "maxmemory_policy:noeviction",
                        "db0:keys=2,expires=1");
        assertThat(client.run("config get maxmemory-p*", "config set dir /"))
                .startsWith("[maxmemory-policy, noeviction] | -ERR");
    }

    @Test
    void aTransactionRefusesFlushAll() {
        assertThat(client.run("multi", "flushall", "set k 1", "exec")).contains("-EXECABORT");
    }

    @Test
    void eachLargeRequestHasADeadlineOfItsOwn() {
        String begin = "*3\r\n$3\r\nset\r\n$1\r\nk\r\n$20000\r\n";
        client.socket.send(Texts.bytes(begin));
        for (int i = 0; i < 3; i++) {
            redis.pass(40_000);
            client.socket.send(Texts.bytes("x".repeat(20_000) + "\r\n" + begin));
            assertThat(client.read()).isEqualTo("OK");
        }
    }

    @Test
    void aPipelineThatIsReadAheadKeepsItsOrder() {
        client.socket.setReading(false);
        String padding = "x".repeat(10_000);
        for (int i = 0; i < 200; i++) {
            client.send("echo " + i + padding);
            redis.pass(1);
        }
        client.socket.setReading(true);
        for (int i = 0; i < 200; i++) assertThat(client.read()).isEqualTo(i + padding);
    }

    @Test
    void aTransactionPaysForCompilingEachLargeScriptOnce() {
        redis.set("redis.max_steps", "260000");
        List<String> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            client.sendWords("script", "load", "return " + i + " ".repeat(500_000));
            calls.add("evalsha " + client.read() + " 0");
        }
        String first = calls.getFirst();
        assertThat(client.run("multi", first, first, first, first, "exec"))
                .endsWith("[0, 0, 0, 0]");
        client.run("multi");
        calls.forEach(client::run);
        assertThat(client.run("exec")).contains("redis.max_steps");
    }

    @Test
    void clientKillEndsNobodyUnlessItUnderstandsTheFilter() {
        SimulatedRedis.Connection other = redis.connect(1);
        other.run("ping");
        assertThat(
                        client.run(
                                "client kill skipme maybe",
                                "client kill 10.0.0.1:0",
                                "client kill laddr x:1"))
                .matches("-ERR syntax error \\| -ERR No such client \\| 0");
        assertThat(other.run("ping")).isEqualTo("PONG");
    }

    @Test
    void aRefusedExecEndsItsTransaction() {
        assertThat(client.run("multi", "set k 1", "exec now", "get k"))
                .matches(".*-EXECABORT .* wrong number .* \\| nil");
    }

    @Test
    void infoCountsNoAbsentKeyAsExpiring() {
        client.run("watch a b c", "set a 1", "set b 1 ex 100");
        assertThat(client.run("info keyspace")).contains("keys=2,expires=1,");
        client.run("flushdb", "set a 1 px 10", "set b 1");
        redis.pass(1000);
        assertThat(client.run("info")).contains("keys=1,expires=0,", "expired_keys:1\r");
        assertThat(client.run("config resetstat", "info stats")).contains("expired_keys:0\r");
    }

    @Test
    void everyCommandWithSubcommandsHasTheHelpThatItsErrorRecommends() {
        RedisNode.allCommands().groups().values().stream()
                .flatMap(List::stream)
                .map(command -> command.name().replaceFirst("\\|.*", " help"))
                .filter(line -> line.endsWith(" help"))
                .distinct()
                .forEach(line -> assertThat(client.run(line)).contains("Subcommands are:", "HELP"));
    }

    @Test
    void objectSaysWhyItKnowsNoIdleTime() {
        assertThat(client.run("object idletime k", "set k 1", "object freq k"))
                .startsWith("nil | OK | -ERR the uses of a key are not recorded");
    }

    @Test
    void aScriptIsToldThatTheCommandsOfASessionAreNotAllowed() {
        RedisNode.allCommands().groups().values().stream()
                .flatMap(List::stream)
                .filter(command ->
                        command.is(Command.Flag.LOCAL) && !command.name().endsWith("help"))
                .map(command ->
                        "eval return(redis.pcall(unpack(ARGV))) 0 "
                                + command.name().replace('|', ' '))
                .forEach(line ->
                        assertThat(client.run(line)).as(line).contains("not allowed from script"));
    }

    @Test
    void commandGetKeysNamesOnlyKeys() {
        assertThat(
                        client.run(
                                "command getkeys sort a by w* store b",
                                "command getkeys eval x 0",
                                "command getkeys publish c m"))
                .isEqualTo("[a, b] | [] | -ERR The command has no key arguments");
    }

    @Test
    void configSetAcceptsTheValueThatASettingHas() {
        assertThat(
                        client.run(
                                "config set maxmemory-policy noeviction",
                                "config set maxmemory-policy allkeys-lru"))
                .startsWith("OK | -ERR Unsupported");
    }
}
