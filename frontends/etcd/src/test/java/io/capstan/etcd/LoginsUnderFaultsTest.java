package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.HttpCall;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoginsUnderFaultsTest {
    private final SimulatedEtcd etcd = new SimulatedEtcd(3);

    private void requireLogins() {
        String root = "{\"name\":\"root\",\"password\":\"p\",\"user\":\"root\",\"role\":\"root\"}";
        for (String path : List.of("user/add", "role/add", "user/grant", "enable"))
            assertThat(etcd.post("auth/" + path, root).status()).isEqualTo(200);
    }

    private String logIn() {
        HttpCall call = etcd.post("auth/authenticate", "{\"name\":\"root\",\"password\":\"p\"}");
        assertThat(call.body().utf8()).contains("token");
        return call.body().utf8().replaceAll("(?s).*\"token\":\"(\\w+)\".*", "$1");
    }

    private int statusAtThird(String token, String path, String json) {
        return etcd.cluster
                .await(
                        etcd.cluster
                                .gateways()
                                .post(
                                        3,
                                        "/v3/" + path,
                                        List.of(new Header("authorization", token)),
                                        Bytes.utf8(json)))
                .status();
    }

    @Test
    void aUserLogsInToDeleteFromAFullDisk() {
        requireLogins();
        etcd.cluster.fillDisks();
        assertThat(statusAtThird(logIn(), "kv/deleterange", "{\"key\":\"YQ==\"}")).isEqualTo(200);
    }

    @Test
    void aSerializableReadNeedsALoginButNoLeader() {
        requireLogins();
        String token = logIn();
        etcd.pass(1);
        etcd.cluster.isolate(3);
        etcd.pass(5);
        String range = "{\"key\":\"YQ==\",\"serializable\":true}";
        assertThat(statusAtThird("", "kv/range", range)).isEqualTo(400);
        assertThat(statusAtThird(token, "kv/range", range)).isEqualTo(200);
        assertThat(
                        statusAtThird(
                                token,
                                "kv/txn",
                                "{\"success\":[{\"request_range\":" + range + "}]}"))
                .isEqualTo(200);
        assertThat(statusAtThird(token, "maintenance/status", "{}")).isEqualTo(200);
        assertThat(statusAtThird(token, "kv/range", "{\"key\":\"YQ==\"}")).isEqualTo(503);
    }
}
