package io.capstan.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.console.fault.FaultChange;
import io.capstan.console.fault.LinkSetting;
import io.capstan.console.fault.NodeFaults;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.RestartableNode;
import io.capstan.server.config.ConsoleSettings;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// The routes of the console, without a browser.
abstract class RouteCases {
    private static final String STOP_N2 =
            "{`heal`:false,`links`:[],`nodes`:[{`name`:`n2`,`state`:`stopped`}]}";

    private final ConsoleCluster cluster;

    RouteCases(ConsoleCluster cluster) {
        this.cluster = cluster;
    }

    private String sql(String script) {
        return cluster.post(1, "sql", "{`database`:`capstan`,`sql`:`" + script + "`}");
    }

    @Test
    void everyNodeServesThePageWithAContentPolicyAndNoOtherFile() {
        for (int node = 1; node <= 3; node++) {
            HttpResponse<String> page = cluster.send(cluster.request(node, ""));
            assertThat(page.body()).contains("<title>Capstan</title>");
            assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                    .startsWith("default-src 'none'")
                    .doesNotContain("unsafe");
        }
        assertThat(cluster.send(cluster.request(1, "/../web/app.js")).statusCode()).isEqualTo(404);
    }

    private HttpResponse<String> root(String accepted) {
        URI root = URI.create(cluster.url(1)).resolve("/");
        return cluster.send(HttpRequest.newBuilder(root).header("Accept", accepted));
    }

    @Test
    void theRootLeadsOnlyBrowsersToTheConsole() {
        HttpResponse<String> ofBrowser = root("text/html,application/xhtml+xml,*/*;q=0.8");
        assertThat(ofBrowser.statusCode()).isEqualTo(302);
        assertThat(ofBrowser.headers().firstValue("Location")).contains("/console");
        for (String accepted : List.of("*/*", "application/json", "application/json, text/html")) {
            HttpResponse<String> ofProgram = root(accepted);
            assertThat(ofProgram.statusCode()).isEqualTo(404);
            assertThat(ofProgram.body()).startsWith("{").contains("there is no page /");
        }
    }

    /// The node publishes its status once a second, and the console has read all that this
    /// announces.
    @Test
    void aTableOfANewDatabaseHasItsPageAtOnce() throws InterruptedException {
        cluster.post(1, "sql", "{`database`:`postgres`,`sql`:`SELECT 1`}");
        Thread.sleep(2_500);
        cluster.awaitHealth();
        cluster.post(1, "sql", "{`database`:`postgres`,`sql`:`CREATE DATABASE fresh`}");
        cluster.post(1, "sql", "{`database`:`fresh`,`sql`:`CREATE TABLE t (id int)`}");

        assertThat(cluster.post(1, "relation", "{`database`:`fresh`,`schema`:`public`,`name`:`t`}"))
                .startsWith("200");
        cluster.post(1, "sql", "{`database`:`postgres`,`sql`:`DROP DATABASE fresh`}");
    }

    @Test
    void aMissingTableOrDatabaseIsNotFoundAndNotCreated() {
        for (String database : List.of("capstan", "nowhere", "a.b", ""))
            assertThat(
                            cluster.post(
                                    1,
                                    "relation",
                                    "{`database`:`%s`,`schema`:`public`,`name`:`none`}"
                                            .formatted(database)))
                    .startsWith("404")
                    .contains("no table or view " + database + ".public.none");
        assertThat(cluster.post(1, "relations", "{`database`:`nowhere`,`words`:[]}"))
                .contains("`relations`:[],`databases`:[],`silent`:[]");
    }

    @Test
    void aChangeNeedsTheHeaderAndNoPreflightAllowsIt() {
        for (String method : List.of("POST", "OPTIONS", "GET")) {
            var response =
                    cluster.send(
                            cluster.request(1, "/api/lab/reset")
                                    .method(method, HttpRequest.BodyPublishers.noBody()));
            assertThat(response.statusCode()).isEqualTo(method.equals("GET") ? 405 : 403);
            assertThat(response.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
        }
    }

    @Test
    void whatTheSettingsDoNotAllowIsRefusedWithTheReason() {
        cluster.mount(3, new ConsoleSettings(ConsoleSettings.RowAccess.OFF, false, List.of()));
        try {
            for (String route :
                    List.of(
                            "fault",
                            "lab/events",
                            "lab/faults",
                            "lab/reset",
                            "lab/tables",
                            "lab/protocol",
                            "lab/scenario",
                            "node/faults"))
                assertThat(cluster.post(3, route, STOP_N2))
                        .startsWith("403")
                        .contains("--faults-allowed");
            for (String route :
                    List.of(
                            "rows/scan",
                            "rows/get",
                            "rows/write",
                            "rows/keyspace",
                            "rows/sagas",
                            "rows/hot",
                            "rows/slow",
                            "rows/saga",
                            "sql",
                            "compare"))
                assertThat(cluster.post(3, route, "{}")).startsWith("403").contains("console.rows");
            assertThat(cluster.post(2, "lab/faults", STOP_N2))
                    .startsWith("403")
                    .contains("n3 does not allow faults");
        } finally {
            cluster.mount(3, ConsoleSettings.DEMO);
        }
    }

    @Test
    void anInvalidRequestIsRefusedWithItsCause() {
        assertThat(cluster.post(1, "lab/faults", STOP_N2.replace("n2", "n9")))
                .startsWith("400")
                .contains("no node 'n9'");
        assertThat(cluster.post(1, "lab/faults", STOP_N2.replace("stopped", "gone")))
                .contains("one of running, paused, stopped");
        assertThat(cluster.post(1, "lab/protocol", "{`protocol`:`gossip`}"))
                .startsWith("400")
                .contains("no protocol 'gossip'", "raft");
        assertThat(cluster.post(1, "lab/protocol", "{`protocol`:`pbft`}"))
                .startsWith("400")
                .contains("needs 4 nodes");
        assertThat(cluster.post(1, "card", "{}")).startsWith("400").contains("table must be given");
        assertThat(cluster.post(1, "card", "{`table`:"))
                .startsWith("400")
                .contains("not valid JSON");
        assertThat(cluster.post(1, "rows/write", "{`table`:`demo`,`key`:`\\\\xzz`}"))
                .startsWith("400")
                .contains("hexadecimal");
        assertThat(cluster.post(1, "rows/write", "{`table`:`system`,`key`:`k`}")).startsWith("400");
    }

    @Test
    void sqlLimitsItsRowsAndSaysWhatItRolledBack() {
        assertThat(sql("select * from generate_series(1, 600)" + " ".repeat(10_000)))
                .contains("[`500`]]", "`count`:600");
        assertThat(sql("begin; create table uncommitted (a int)"))
                .contains("rolled back", "COMMIT");
        assertThat(sql("select * from uncommitted")).contains("42P01");
    }

    @Test
    void aNodeWithoutMajorityShowsWhatItKnowsAndStoppedNodesReturn() {
        assertThat(sql("create table cut_off (id int primary key)")).contains("`error`:null");
        String search = "{`words`:[`cut_off`]}";
        ConsoleCluster.await(
                "n1's copy", () -> cluster.post(1, "relations", search).contains("cut_off"));
        long incarnation = cluster.node(2).runner().status().join().incarnation();
        assertThat(
                        cluster.post(
                                1,
                                "lab/faults",
                                STOP_N2.replace("}]", "},{`name`:`n3`,`state`:`paused`}]")))
                .startsWith("200");
        cluster.mount(1, ConsoleSettings.DEMO); // one that has seen nothing yet
        cluster.awaitEvent("refuses requests");
        assertThat(cluster.post(1, "shards", "{`table`:`demo`,`page`:0}"))
                .contains("`spareNodes`:-1", "`commit`:");
        assertThat(cluster.post(1, "rows/get", "{`table`:`demo`,`key`:`k`,`level`:`eventual`}"))
                .startsWith("200");
        assertThat(cluster.post(1, "relations", search)).contains("`name`:`cut_off`");
        assertThat(
                        cluster.post(
                                1,
                                "relation",
                                "{`database`:`capstan`,`schema`:`public`,`name`:`cut_off`}"))
                .contains("raft N=3");
        CompletableFuture<NodeStatus> ofPausedNode = cluster.node(3).runner().status();
        assertThat(ofPausedNode).failsWithin(Duration.ofMillis(100));

        assertThat(cluster.post(1, "lab/faults", "{`heal`:true,`links`:[],`nodes`:[]}"))
                .startsWith("200");
        cluster.awaitHealth();
        assertThat(cluster.node(2).runner().status().join().incarnation())
                .isGreaterThan(incarnation);
        assertThat(ofPausedNode).isCompleted();
    }

    @Test
    void aNodeEndsItsFaultsByItself() {
        try (NodeFaults faults = new NodeFaults(cluster.node(3), Duration.ofMillis(100))) {
            var pause = new FaultChange.NodeSetting("n3", RestartableNode.State.PAUSED);
            assertThat(
                            faults.apply(
                                            new FaultChange(
                                                    false,
                                                    List.of(new LinkSetting("n1", "n3", true, 0)),
                                                    List.of(pause)))
                                    .links())
                    .hasSize(1);
            ConsoleCluster.await(
                    "healing",
                    () ->
                            faults.report().healsInMillis() == 0
                                    && cluster.node(3).state() == RestartableNode.State.RUNNING);
            assertThat(faults.report().links()).isEmpty();
        }
    }

    @Test
    void anEditOfARowThatHasChangedIsRefused() {
        String edit = "{`table`:`demo`,`key`:`zz-edited`,`value`:`v`,`version`:`%s`}";
        assertThat(cluster.post(1, "rows/write", edit.formatted(""))).startsWith("200");
        for (String stale : List.of("", "1.0"))
            assertThat(cluster.post(1, "rows/write", edit.formatted(stale)))
                    .contains("changed meanwhile");
        assertThat(cluster.post(1, "rows/write", "{`table`:`demo`,`key`:`zz-edited`}"))
                .startsWith("200");
    }
}
