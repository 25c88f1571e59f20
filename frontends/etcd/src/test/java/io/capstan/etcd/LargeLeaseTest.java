package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.serving.http.Header;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The names of the lease's keys are longer than a program's output.
@Tag("slow")
class LargeLeaseTest {
    private final SimulatedEtcd etcd = new SimulatedEtcd(1);

    private String post(String user, String path, String json) {
        String token =
                etcd.post("auth/authenticate", account(user))
                        .body()
                        .utf8()
                        .replaceFirst("(?s).*\"token\":\"([^\"]*).*", "$1");
        var login = List.of(new Header("authorization", token));
        return etcd.cluster
                .await(
                        etcd.cluster
                                .gateways()
                                .post(1, "/v3/" + path, login, Bytes.utf8(json.replace('\'', '"'))))
                .body()
                .utf8();
    }

    private static String account(String name) {
        return "{'name':'?','password':'p','user':'?','role':'?'}"
                .replace('\'', '"')
                .replace("?", name);
    }

    @Test
    void aUserMayUseItWhileAllItsKeysArePermitted() {
        etcd.call("Lease/LeaseGrant", new Lease.GrantRequest(600, 7));
        for (int key = 0; key < 1100; key++)
            etcd.call(
                    "KV/Put",
                    Kv.PutRequest.of(Bytes.utf8("m/" + key + "x".repeat(3900)), Bytes.EMPTY, 7));
        var listed =
                etcd.call(
                        "Lease/LeaseTimeToLive",
                        new Lease.TimeToLiveRequest(7, true),
                        Lease.TimeToLiveResponse.class);
        assertThat(listed.keys()).hasSize(1100);
        for (String user : List.of("root", "app"))
            for (String path : List.of("user/add", "role/add", "user/grant"))
                etcd.post("auth/" + path, account(user));
        etcd.post("auth/enable", "{}");
        post(
                "root",
                "auth/role/grant",
                "{'name':'app','perm':{'permType':'READWRITE','key':'bS8=','range_end':'bTA='}}");
        assertThat(post("app", "lease/keepalive", "{'ID':7}")).contains("\"600\"");
        post("root", "kv/put", "{'key':'bTA=','lease':7}");
        assertThat(post("app", "lease/revoke", "{'ID':7}")).contains("permission denied");
        assertThat(post("app", "lease/timetolive", "{'ID':7,'keys':true}"))
                .contains("permission denied");
        post("root", "kv/deleterange", "{'key':'bTA='}");
        assertThat(post("app", "lease/revoke", "{'ID':7}")).contains("revision");
    }
}
