package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ClusterNode;
import io.capstan.verify.live.wire.JsonPosts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The routes of a node's console. Requests have `'` in place of `"`.
record ConsoleApi(ClusterNode node) {
    private static final String[] HEADERS = {"Capstan-Console", "1"};

    String post(String route, String json) {
        try (JsonPosts http = new JsonPosts(node.adminAddress(), Duration.ofMinutes(1))) {
            JsonPosts.Answer answer = http.post("/console/api/" + route, json, HEADERS);
            assertThat(answer.isOk()).as(answer.body()).isTrue();
            return answer.body();
        }
    }

    /// The returned list grows by the lines of the answer, until the node ends.
    List<String> follow(String route) {
        List<String> lines = new CopyOnWriteArrayList<>();
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://" + node.adminAddress() + "/console/api/" + route))
                        .version(HttpClient.Version.HTTP_1_1)
                        .headers(HEADERS)
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        var _ =
                LiveFixture.inBackground(() -> {
                    try (HttpClient http = HttpClient.newHttpClient()) {
                        Unchecked.get(() -> http.send(request, HttpResponse.BodyHandlers.ofLines()))
                                .body()
                                .filter(line -> !line.isBlank())
                                .forEach(lines::add);
                        return lines;
                    }
                });
        return lines;
    }

    void addFaults(List<String> links, String... nodes) {
        changeFaults(false, links, nodes);
    }

    void replaceFaults(List<String> links, String... nodes) {
        changeFaults(true, links, nodes);
    }

    private void changeFaults(boolean heal, List<String> links, String... nodes) {
        post(
                "lab/faults",
                "{'heal':%s,'links':%s,'nodes':%s}".formatted(heal, links, List.of(nodes)));
    }

    static String cut(ClusterNode from, ClusterNode to) {
        return link(from, to, true, 0);
    }

    static String delay(ClusterNode from, ClusterNode to, int millis) {
        return link(from, to, false, millis);
    }

    private static String link(ClusterNode from, ClusterNode to, boolean cut, int millis) {
        return "{'from':'%s','to':'%s','cut':%s,'delayMillis':%d}"
                .formatted(from.name(), to.name(), cut, millis);
    }

    static String state(ClusterNode node, String state) {
        return "{'name':'%s','state':'%s'}".formatted(node.name(), state);
    }
}
