package io.capstan.verify.live;

import static io.capstan.json.JsonFields.fields;
import static io.capstan.json.JsonFields.number;
import static io.capstan.json.JsonFields.objects;
import static io.capstan.json.JsonFields.text;

import io.capstan.client.net.Address;
import io.capstan.json.MalformedJson;
import io.capstan.kernel.actor.ReplicaRole;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the state of a node's replicas from its admin port.
final class NodeStatusReader {
    private static final Duration PATIENCE = Duration.ofMillis(800);

    /// The state of one replica: its table, its role, its term, and the committed and applied log
    /// positions.
    record ReplicaStatus(long table, ReplicaRole role, long term, long commit, long applied) {
        boolean leads() {
            return role.leads();
        }
    }

    private final HttpClient http = HttpClient.newBuilder().connectTimeout(PATIENCE).build();

    /// The replicas; empty if the node did not answer.
    Optional<List<ReplicaStatus>> replicas(Address admin) throws InterruptedException {
        try {
            return page(admin, "/status").map(NodeStatusReader::read);
        } catch (MalformedJson e) {
            return Optional.empty();
        }
    }

    /// Whether the node answers, and has no damaged replica left.
    boolean isRefilled(Address admin) throws InterruptedException {
        return page(admin, "/metrics").stream()
                .flatMap(String::lines)
                .anyMatch(line -> line.matches("capstan_storage_awaited_refills\\b.* 0(\\.0)?"));
    }

    private Optional<String> page(Address admin, String path) throws InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + admin + path))
                        .timeout(PATIENCE)
                        .build();
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static List<ReplicaStatus> read(String body) {
        return objects(fields(body), "replicas").stream().map(NodeStatusReader::replica).toList();
    }

    private static ReplicaStatus replica(Map<String, Object> fields) {
        return new ReplicaStatus(
                number(fields, "table"),
                ReplicaRole.ofLetter(text(fields, "role")),
                number(fields, "term"),
                number(fields, "commit"),
                number(fields, "applied"));
    }
}
