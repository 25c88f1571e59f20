package io.capstan.etcd.service;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import java.util.List;
import java.util.function.LongSupplier;

/// The pages beside the API, which need no login: `/version`, `/health`, `/livez` and `/readyz`.
public record Pages(Keyspace keyspace, LongSupplier residentBytes) {
    private static final List<Header> JSON =
            List.of(new Header("content-type", "application/json"));
    private static final List<Header> TEXT =
            List.of(new Header("content-type", "text/plain; charset=utf-8"));

    public void serve(HttpExchange exchange) {
        switch (exchange.path()) {
            case "/version" ->
                    get(
                            exchange,
                            () ->
                                    exchange.respond(
                                            200,
                                            JSON,
                                            JsonText.print(
                                                    new Json.Obj()
                                                            .put(
                                                                    "etcdserver",
                                                                    ClusterService.VERSION)
                                                            .put("etcdcluster", "3.5.0"))));
            case "/health" ->
                    get(exchange, () -> check(exchange).whenDone(is -> health(exchange, is)));
            case "/readyz" ->
                    get(exchange, () -> check(exchange).whenDone(is -> ready(exchange, is)));
            case "/metrics" -> get(exchange, () -> metrics(exchange));
            case "/livez" -> get(exchange, () -> text(exchange, 200, "ok"));
            default ->
                    text(
                            exchange,
                            404,
                            exchange.path().startsWith("/v3") ? "Not Found" : "404 page not found");
        }
    }

    private static void get(HttpExchange exchange, Runnable page) {
        if (exchange.method().equals("GET")) page.run();
        else refuseMethod(exchange);
    }

    public static void refuseMethod(HttpExchange exchange) {
        text(exchange, 405, "Method Not Allowed");
    }

    private static void text(HttpExchange exchange, int status, String line) {
        exchange.respond(status, TEXT, Bytes.utf8(line + "\n"));
    }

    /// Only what `etcdctl check datascale` reads. The rest is on the admin port, behind its login.
    private void metrics(HttpExchange exchange) {
        if (keyspace.node().users().isSecure())
            text(exchange, 403, "the metrics of a secure node are on its admin port");
        else
            text(
                    exchange,
                    200,
                    "# TYPE process_resident_memory_bytes gauge\nprocess_resident_memory_bytes "
                            + residentBytes.getAsLong());
    }

    private static void health(HttpExchange exchange, boolean isHealthy) {
        Json.Obj body = new Json.Obj().put("health", Boolean.toString(isHealthy));
        exchange.respond(isHealthy ? 200 : 503, JSON, JsonText.print(body));
    }

    private static void ready(HttpExchange exchange, boolean isHealthy) {
        text(exchange, isHealthy ? 200 : 503, isHealthy ? "ok" : "not ready");
    }

    /// A probe does not create the table.
    private Promise<Boolean> check(HttpExchange exchange) {
        if (!keyspace.exists()) return Promise.of(true);
        var cluster = keyspace.node().cluster();
        if (exchange.query().contains("serializable=true"))
            return keyspace.readNearby(cluster, Step.SUMMARY, Bytes.EMPTY).map(Pages::isHealthy);
        return keyspace.checkLeader()
                .then(hasLeader ->
                        hasLeader
                                ? keyspace.run(cluster, Step.SUMMARY, Bytes.EMPTY)
                                        .map(Pages::isHealthy)
                                : Promise.of(false));
    }

    private static boolean isHealthy(Answer summary) {
        return summary.isDone() && summary.as(Answer.Summary.class).alarms().isEmpty();
    }
}
