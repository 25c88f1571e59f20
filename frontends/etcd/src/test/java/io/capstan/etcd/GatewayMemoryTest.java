package io.capstan.etcd;

import static io.capstan.etcd.SimulatedEtcd.putOf;
import static io.capstan.etcd.SimulatedEtcd.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.ProtoJson;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sim.gateway.HttpCall;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Calls on a keyspace of 6 MB, while others hold most of the node's memory.
@Tag("slow")
class GatewayMemoryTest {
    private final SimulatedEtcd etcd = new SimulatedEtcd(1);
    private final NodeMemory memory = etcd.node().memory();
    private final MemoryAccount others = memory.openAccount();

    @BeforeEach
    void fill() {
        for (int key = 0; key < 12; key++) etcd.put("k" + key, 500_000);
    }

    @Test
    void largeCallsAreRefusedWhileSmallOnesGoOn() {
        others.take(memory.limitBytes() - (1 << 20));
        assertThat(etcd.error("KV/Range", rangeOf("k2", 0))).contains("no memory");
        assertThat(etcd.error("KV/Put", putOf("new", 500_000))).contains("no memory");
        etcd.put("small", 100);
        assertThat(etcd.range("small", 0)).hasSize(1);
    }

    @Test
    void aLongRangeIsChargedUntilItsClientHasReadItOrLeft() {
        HttpCall slow = etcd.open("KV/Range", rangeOf("k", 0)).endRequest();
        slow.setReading(false);
        etcd.pass(1);
        assertThat(memory.usedBytes()).isGreaterThan(6_000_000);
        slow.cancel();
        Json all =
                JsonText.parse(
                        etcd.post("kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}").body());
        assertThat(ProtoJson.read(Kv.RangeResponse.class, all).kvs())
                .hasSize(12)
                .isEqualTo(etcd.range("k", 0));
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void aRevisionTooLongToBeSharedReachesItsWatcherWhole() {
        HttpCall watch = etcd.watch("k");
        etcd.delete("k");
        etcd.put("k", 1);
        etcd.pass(2);
        assertThat(
                        watch.messages().stream()
                                .flatMap(each ->
                                        Protobuf.decode(Watch.WatchResponse.class, each)
                                                .events()
                                                .stream()))
                .hasSize(13);
    }
}
