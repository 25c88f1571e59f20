package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.process.Commands;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.NearCache;
import io.capstan.core.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;

/// `capstan feed` and a near cache on a secure node.
final class FeedCommandIT extends LiveFixture {
    private static final Duration BOUND = Duration.ofSeconds(2);
    private static final Bytes KEY = Bytes.utf8("near");

    private Commands ann;

    @BeforeAll
    void startASecureNode() {
        cluster.useCertificates();
        found(1);
        createTable("demo", "--replicas 1 --shards 2");
        createUserWithPassword("ann");
        ann = n1.as("ann").with("--database", "capstan", "--until", "now");
    }

    private static String json(String withApostrophes) {
        return withApostrophes.replace('\'', '"');
    }

    @Step(1)
    void aCursorFileContinuesAfterTheScan() {
        n1.succeeds(
                "kv import",
                write(
                        "rows.jsonl",
                        json(
                                "{'key':'a','value':'1'}\n{'key':'/w==','value':'AA==','encoding':'base64'}\n")));
        n1.succeeds("feed demo --scan --until now --cursor-file", file("demo"))
                .hasLineCount(2)
                .contains(
                        json("'op':'scan','key':'a','value':'1'"),
                        json("'key':'/w==','value':'AA==','encoding':'base64'"));
        n1.succeeds("kv delete a");
        n1.succeeds("feed demo --scan --previous --until now --cursor-file", file("demo"))
                .hasLineCount(1)
                .contains(json("'op':'delete','key':'a','previous':{'key':'a','value':'1'}"));
    }

    @Step(2)
    void aClosedPipeIsNoFailure() throws IOException {
        Process feed = n1.command("feed demo --resolved").builder().start();
        cluster.<AutoCloseable>closeLater(feed::destroyForcibly);
        try (BufferedReader lines = feed.inputReader()) {
            assertThat(lines.readLine()).isNotNull();
        }
        assertThat(feed.onExit().thenApply(Process::exitValue))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(0);
    }

    @Step(3)
    void aUserFollowsOnlyTheSqlTableThatSheMayRead() {
        n1.sql()
                .run(
                        "create table orders (id bigint primary key, price numeric, at timestamptz, doc json, tags text[])",
                        "create table secrets (id int primary key)",
                        "grant select on orders to ann",
                        "insert into orders values (9007199254740993, 1.10, '2030-01-31 12:00+01', '{\"a\":\n1}', '{x,NULL}')");
        ann.succeeds("feed Public.Orders --scan --cursor-file", file("orders"))
                .hasLineCount(1)
                .contains(
                        json(
                                "'after':{'id':9007199254740993,'price':1.10,'at':'2030-01-31T11:00:00+00:00','doc':{'a': 1},'tags':['x',null]}"),
                        json("'op':'r'"));
        ann.fails("feed secrets")
                .hasLineCount(1)
                .contains("lacks the privilege read on capstan/public/secrets");
    }

    @Step(4)
    void aFeedFollowsAnAlterationAndEndsAtATruncation() {
        n1.sql()
                .run(
                        "insert into secrets values (1)",
                        "update orders set id = 2",
                        "alter table orders drop column doc, drop column at, drop column tags, add column note text default 'new'",
                        "update orders set price = 3",
                        "truncate orders",
                        "insert into orders values (4)");
        ann.prints("feed orders --cursor-file", file("orders"))
                .hasLineCount(4)
                .contains(json("'op':'d'"), json("'op':'c'"), "was truncated")
                .contains(
                        json(
                                "'before':{'id':2,'price':1.10,'note':'new'},'after':{'id':2,'price':3,'note':'new'}"));
        ann.prints("feed orders --cursor-file", file("orders"))
                .hasLineCount(1)
                .contains("truncated");
    }

    @Step(5)
    void aNearCacheSeesWritesAndRevocationsWithinItsBound() {
        n1.succeeds("grant read --table demo --to ann");
        try (CapstanClient client =
                        clientBuilder().credentials(cluster.credentials("ann")).build();
                NearCache cache = client.nearCache("demo", 1 << 20)) {
            for (int i = 0; i < 200 && cache.statistics().hits() < 10; i++) {
                assertThat(cache.get(KEY, BOUND)).isEmpty();
                letPass(50);
            }
            assertThat(cache.statistics().hits()).isGreaterThanOrEqualTo(10);
            n1.succeeds("kv put near near");
            letPass(BOUND.toMillis());
            assertThat(cache.get(KEY, BOUND)).isPresent();
            n1.succeeds("revoke read --table demo --from ann");
            letPass(BOUND.plusSeconds(1).toMillis());
            assertThatThrownBy(() -> cache.get(KEY, BOUND)).isInstanceOf(CapstanException.class);
        }
    }
}
