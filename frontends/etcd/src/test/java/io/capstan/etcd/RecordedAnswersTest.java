package io.capstan.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.HttpCall;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the requests of each recording to a simulated node, and expects the answers that real etcd
/// gave. `scripts/record-etcd.py` records them, and describes their form.
class RecordedAnswersTest {
    private static final Pattern PLAIN_TEXT = Pattern.compile("<(.*?)>");
    private static final List<String> OF_THE_SERVER =
            List.of("cluster_id", "member_id", "raft_term", "token");

    private final SimulatedEtcd etcd = new SimulatedEtcd(1);
    private List<Header> login = List.of();

    @ParameterizedTest
    @ValueSource(strings = {"keys", "leases", "auth"})
    void everyAnswerIsAsRecorded(String name) throws IOException {
        List<String> lines;
        try (InputStream in = getClass().getResourceAsStream(name + ".txt")) {
            lines =
                    new String(in.readAllBytes(), UTF_8)
                            .lines()
                            .filter(line -> !line.isBlank() && !line.startsWith("#"))
                            .toList();
        }
        List<String> faults = new ArrayList<>();
        for (int at = 0; at < lines.size(); at += 2) {
            String[] request = lines.get(at).split(" ", 2);
            Json answer = send(request[0], json(request[1]));
            if (!answer.equals(JsonText.parse(json(lines.get(at + 1).substring(2)))))
                faults.add(
                        lines.get(at)
                                + "\n"
                                + lines.get(at + 1)
                                + "\ngot "
                                + JsonText.print(answer).utf8()
                                + "\n");
        }
        assertThat(lines).isNotEmpty();
        assertThat(faults).isEmpty();
    }

    private static String json(String line) {
        return PLAIN_TEXT
                .matcher(line)
                .replaceAll(plain ->
                        '"'
                                + Base64.getEncoder()
                                        .encodeToString(
                                                plain.group(1).replace('~', '\0').getBytes(UTF_8))
                                + '"');
    }

    /// The status, and then the messages.
    private Json send(String path, String request) {
        HttpCall call = etcd.cluster.gateways().post(1, "/v3/" + path, login, Bytes.utf8(request));
        if (path.equals("watch")) etcd.pass(1);
        else etcd.cluster.await(call);
        call.cancel();
        List<Json> answer = new ArrayList<>(List.of(Json.of(call.status())));
        call.body().utf8().lines().map(JsonText::parse).forEach(answer::add);
        if (path.equals("auth/authenticate"))
            login =
                    ((Json.Obj) answer.getLast()).get("token") instanceof Json.Str(String token)
                            ? List.of(new Header("authorization", token))
                            : List.of();
        answer.forEach(RecordedAnswersTest::removeWhatVaries);
        return Json.of(answer);
    }

    private static void removeWhatVaries(Json json) {
        if (json instanceof Json.Arr array)
            array.elements().forEach(RecordedAnswersTest::removeWhatVaries);
        if (!(json instanceof Json.Obj object)) return;
        object.members().keySet().removeAll(OF_THE_SERVER);
        if (object.get("grantedTTL") != null) object.members().remove("TTL");
        // etcd 3.4 sends no header with alarms, although its API has one.
        if (object.get("alarms") != null) object.members().remove("header");
        object.members().values().forEach(RecordedAnswersTest::removeWhatVaries);
    }
}
