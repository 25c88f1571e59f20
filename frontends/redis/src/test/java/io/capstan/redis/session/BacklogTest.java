package io.capstan.redis.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.SimulatedRedis;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What has piled up can be read and removed, through a node that does not lead.
@Tag("slow")
class BacklogTest {
    private final SimulatedRedis redis = new SimulatedRedis(3);
    private final SimulatedRedis.Connection client = atFollower();

    private SimulatedRedis.Connection atFollower() {
        redis.connect(1).run("del a");
        return redis.connect(redis.leader() % 3 + 1);
    }

    private String eval(String script) {
        client.sendWords("eval", script, "0");
        return client.read();
    }

    @Test
    void aSettingLimitsLongCommandsAndAllReplicasApplyThem() {
        String fill = "for i = 1, 15000 do redis.call('zadd', 'z', i, i) end";
        redis.set("redis.max_steps", "10000");
        assertThat(eval(fill)).contains("10000 steps", "redis.max_steps");
        redis.set("redis.max_steps", "1000000");
        redis.set("redis.max_memory", "1MiB");
        assertThat(eval(fill)).contains("1048576 bytes", "redis.max_memory");
        assertThat(client.run("exists z")).isEqualTo("0");
        redis.set("redis.max_memory", "0B");
        assertThat(eval(fill)).isEqualTo("nil");
        assertThat(client.run("incr n", "copy z y", "incr n")).isEqualTo("1 | 1 | 2");
        redis.pass(1_000);
        for (int place = 1; place <= 3; place++)
            assertThat(redis.connect(place).run("readonly", "zcard y")).isEqualTo("OK | 15000");
    }

    @Test
    void requestsAndRepliesMayExceedAFrame() {
        String value = "0123456".repeat(700_000);
        client.sendWords("set", "a", value);
        assertThat(client.read()).isEqualTo("OK");
        assertThat(client.run("get a").equals(value)).isTrue();
        assertThat(client.run("multi", "get a", "del a", "exec").endsWith("[" + value + ", 1]"))
                .isTrue();
        assertThat(client.run("dbsize")).isEqualTo("0");
        redis.pass(500);
        for (int place = 1; place <= 3; place++)
            assertThat(redis.cluster.gateways().node(place).memory().usedBytes()).isZero();
    }

    @Test
    void aFullDatabaseTakesWhatFreesSpace() {
        redis.cluster.await(
                redis.cluster
                        .gateways()
                        .node(1)
                        .cluster()
                        .ensureTable(
                                "redis.1",
                                Map.of(
                                        "partitioning",
                                        "prefix",
                                        "durability",
                                        "memory",
                                        "max_bytes",
                                        "1MiB",
                                        "eviction",
                                        "none")));
        client.run("select 1", "set lock mine");
        String reply = "nil";
        while (reply.equals("nil"))
            reply =
                    eval(
                            "local n = redis.call('zcard', 'z') for i = n, n + 9 do redis.call('zadd', 'z', i, i .. string.rep('x', 200)) end");
        assertThat(reply).startsWith("-OOM command not allowed");
        assertThat(
                        eval(
                                "redis.call('get', 'lock') redis.call('del', 'lock') return redis.call('incr', 'n')"))
                .isEqualTo("1");
        assertThat(client.run("zremrangebyrank z 0 499")).isEqualTo("500");
    }

    @Test
    void infoCountsMemoryHitsAndErrors() {
        client.run(
                "set a 1 ex 100", "set b 1 ex 100", "persist b", "watch c", "mget a b c", "lpop a");
        assertThat(client.run("info all"))
                .contains(
                        "keyspace_hits:2\r",
                        "keyspace_misses:1\r",
                        "keys=2,expires=1,",
                        "errorstat_WRONGTYPE:count=1",
                        "cmdstat_set:calls=2,")
                .containsPattern("used_memory:[1-9]");
    }

    @Test
    void aWaiterPopsBeforeThePushersNextCommand() {
        redis.connect(1).send("blmove q working left left 0");
        redis.pass(500);
        assertThat(redis.connect(1).run("rpush q a", "lpop q", "llen working"))
                .isEqualTo("1 | nil | 1");
    }

    @Test
    void aScriptAndItsCommandsShareOneLimitOfMemory() {
        redis.set("redis.max_memory", "1MiB");
        String allocate = " local s = string.rep('x', 700000)";
        String write = " for i = 1, 150 do redis.call('setrange', math.random(), 999, 'x') end";
        assertThat(eval(allocate)).isEqualTo("nil");
        assertThat(eval(write)).isEqualTo("nil");
        assertThat(eval(allocate + write)).contains("redis.max_memory");
        assertThat(eval(write + allocate)).contains("redis.max_memory");
    }
}
