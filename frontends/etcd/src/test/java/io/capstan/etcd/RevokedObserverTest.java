package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Concurrency;
import io.capstan.serving.http.Header;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RevokedObserverTest {
    @Test
    @Tag("slow")
    void anObserverThatMayNoLongerReadGetsNoFurtherValue() {
        var etcd = new SimulatedEtcd(1);
        etcd.put("e/1", 1);
        var observer =
                etcd.open(
                                "/v3electionpb.Election/Observe",
                                new Concurrency.LeaderRequest(Bytes.utf8("e")))
                        .endRequest();
        etcd.pass(1);
        String root = "{\"name\":\"root\",\"password\":\"p\",\"user\":\"root\",\"role\":\"root\"}";
        for (String path : List.of("user/add", "role/add", "user/grant", "enable"))
            etcd.post("auth/" + path, root);
        String token =
                etcd.post("auth/authenticate", root)
                        .body()
                        .utf8()
                        .replaceFirst("(?s).*\"token\":\"([^\"]*).*", "$1");

        etcd.cluster.await(
                etcd.cluster
                        .gateways()
                        .post(
                                1,
                                "/v3/kv/put",
                                List.of(new Header("authorization", token)),
                                Bytes.utf8("{\"key\":\"ZS8x\"}")));
        etcd.pass(1);

        assertThat(observer.messages()).hasSize(1);
        assertThat(observer.field("grpc-status")).contains("7");
    }
}
