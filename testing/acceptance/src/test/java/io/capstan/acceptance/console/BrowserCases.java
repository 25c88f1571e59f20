package io.capstan.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.Table;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SqlStatement;
import io.capstan.console.http.Json;
import io.capstan.core.Bytes;
import io.capstan.server.history.HistoryFile;
import io.capstan.server.history.Sample;
import io.capstan.server.history.Series;
import io.capstan.sim.run.ScenarioFile;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.SqlSession;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Every page of the console in Chromium. Only dragging needs the mouse.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class BrowserCases {
    private static final String MARKUP = "<img src=x id=injected>'\"&amp;";

    private static Browser browser;
    private static Path downloads;

    private final ConsoleCluster cluster;

    BrowserCases(ConsoleCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void startBrowser(@TempDir Path profile) throws IOException {
        OtherPrograms.require("chromium", Chromium.program().isPresent());
        downloads = profile;
        browser = new Browser(profile);
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) browser.close();
    }

    @BeforeEach
    void openOverview() {
        browser.open(cluster.url(1) + "#/overview");
        browser.awaitText("The cluster is healthy");
    }

    @AfterEach
    void noScriptFailedAndNoOtherHostWasAsked() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.requestedUrls()).isNotEmpty().allMatch(url -> url.startsWith(root()));
    }

    private String root() {
        return URI.create(cluster.url(1)).resolve("/").toString();
    }

    private static void inspectOnAllScreens(String name) throws IOException {
        for (int width : List.of(390, 1280))
            for (String theme : List.of("dark", "light")) {
                browser.setScreen(width, theme);
                inspect(name + "-" + width + "-" + theme);
            }
    }

    private static void inspect(String name) throws IOException {
        browser.screenshot(name);
        assertThat(browser.accessibilityFindings()).as(name).isEmpty();
        assertThat(browser.holds("document.documentElement.scrollWidth > innerWidth"))
                .as("%s is too wide", name)
                .isFalse();
        assertThat(browser.holds("document.getElementById('injected')"))
                .as("%s shows data as markup", name)
                .isFalse();
    }

    private static String answers(String lane, String kind) {
        return "document.querySelectorAll('[aria-label^=\""
                + lane
                + "\"] .answer"
                + kind
                + "').length";
    }

    /// The pictures in the docs need longer lanes than the test does.
    private static void fillLanesForScreenshot(int answers) {
        if (System.getProperty(Browser.SCREENSHOTS) != null)
            browser.await(answers("carts at n1", "") + " >= " + answers);
    }

    @Test
    void aDrawnPartitionShowsRefusalsStaleAnswersBothVerdictsAndConvergence() throws IOException {
        cluster.post(1, "lab/reset", "{}");
        browser.click("Fault lab");
        browser.awaitText("demo, linearizable: holds");
        fillLanesForScreenshot(30);
        browser.screenshot("lab-start");
        browser.drag("document.querySelector('.network')", 0.2, 0.8, 0.35);
        browser.awaitText("Faults heal in");
        browser.await(
                answers("demo at n1", ".refused") + " && " + answers("carts at n1", ".stale"));
        browser.awaitText("carts, linearizable: violated");
        fillLanesForScreenshot(56);
        browser.screenshot("lab-partition");
        inspectOnAllScreens("lab");
        browser.awaitText("Requests fail at n1. No answer is stale.");

        browser.click("Heal now");
        browser.click("Show the counter-example");
        browser.awaitText("Why carts is not linearizable");
        inspect("counterexample");
        browser.click("Close");
        browser.click("eventual holds for carts");
        for (String text :
                List.of(
                        "Converged",
                        "Every node returns the newest rows.",
                        "carts, eventual: holds",
                        "demo, linearizable: holds")) browser.awaitText(text);
        if (System.getProperty(Browser.SCREENSHOTS) != null)
            browser.await(
                    "(fault => fault.offsetLeft + fault.offsetWidth < 0.8 *"
                            + " fault.parentNode.offsetWidth)(document.querySelector('.fault'))");
        browser.screenshot("lab-healed");

        browser.click("Save scenario");
        Path saved = downloads.resolve("lab-demo.scenario");
        ConsoleCluster.await("the download", () -> saved.toFile().length() > 0);
        assertThat(saved).content().contains("partition {n1} | {n2}", "partition {n1} | {n3}");
        assertThat(ScenarioFile.play(saved).differences()).isEmpty();
    }

    @Test
    void theKeyboardCausesFaultsAndTheClientsStopWhenNobodyWatches() {
        browser.enter("Fault lab");
        browser.awaitText("demo, linearizable: holds");
        browser.enter("Slow");
        browser.enter("Slow n2 to n3");
        browser.enter("Repair n3 to n2, now +400 ms");
        browser.enter("Stop n1");
        browser.enter("Restart n1");
        browser.awaitText("No faults");
        browser.await("!document.querySelector('[role=alert]')");
        browser.enter("Overview");
        // Idle nodes make a few requests of their own; the lab's clients make dozens.
        browser.await("/Requests per second[0-4]Median/.test(document.body.textContent)");
    }

    @Test
    void theLabShowsSharesMove() {
        browser.enter("Fault lab");
        browser.enter("Create stock");
        for (int pieces = 30; pieces > 18; pieces -= 4) {
            browser.awaitText(pieces + " pieces");
            browser.enter("Sell 4");
        }
        browser.awaitText("18 pieces");
        browser.await("/n1free[1-9]/.test(document.body.textContent)");
        browser.enter("Drop stock");
        browser.awaitText("Create stock");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theLabShowsFourCornersAndWhatIsHeldCanBeDiscarded() throws IOException {
        String sql = "{`database`:`lab_continuing`,`purpose`:`action`,`sql`:`%s`}";
        browser.enter("Fault lab");
        browser.enter("Create corners");
        browser.enter("Add one to each");
        browser.awaitText("multi_primary1done");
        inspect("corners");
        // The side's snapshot should have these commits.
        browser.awaitText("demo, linearizable: holds");
        cluster.capstan("fault cut n1 --for 2m");
        ConsoleCluster.await(
                "a tentative side",
                () ->
                        cluster.post(
                                        1,
                                        "sql/page",
                                        sql.formatted(
                                                "SELECT 7 * capstan_is_tentative()::int FROM public.tentative"))
                                .contains("`7`"));
        browser.enter("Add one to each");
        browser.await(
                "/defaultrefusedrefused.*eventual.refused.*done, tentatively/.test(document.body.textContent)");
        assertThat(cluster.post(2, "sql/page", sql.formatted("DELETE FROM public.tentative")))
                .contains("DELETE 1");
        cluster.capstan("fault heal");
        ConsoleCluster.await(
                "the replay",
                () ->
                        cluster.post(
                                        1,
                                        "sql/page",
                                        sql.formatted("SELECT cause FROM capstan_tentative"))
                                .contains("`answer`"));

        browser.open(cluster.url(1) + "#/held?database=lab_continuing");
        browser.awaitText("n1idle");
        inspectOnAllScreens("held");
        browser.enter("Open 1");
        browser.enter("Retry");
        browser.awaitText("It stays held");
        inspect("held-transaction");
        browser.enter("Discard…");
        browser.enter("Discard it");
        browser.awaitText("No transaction is held");
        browser.enter("Fault lab");
        browser.enter("Drop corners");
        browser.awaitText("Create corners");
        cluster.awaitHealth();
    }

    @Test
    void theLabAddsATableOfAnotherProtocol() throws IOException {
        browser.enter("Fault lab");
        browser.press("Protocol", "ArrowDown");
        browser.enter("Add table");
        try {
            browser.awaitText("lab_paxos, linearizable: holds");
            browser.screenshot("lab-protocol");
            browser.enter("Overview");
        } finally {
            cluster.client.dropTable("lab_paxos");
        }
    }

    @Test
    void theOverviewHasTheSummaryOfTheStatusCommand() throws IOException {
        browser.awaitText("Any node may fail next");
        browser.awaitText("3 of 3");
        ConsoleCluster.await(
                "a latency",
                () -> {
                    cluster.client.table("demo").put(Bytes.utf8("load"), Bytes.EMPTY);
                    return browser.holds("/Median latency[0-9]/.test(document.body.textContent)");
                });
        inspectOnAllScreens("overview");
    }

    @Test
    void theClusterPageShowsBothKindsOfGroup() throws IOException {
        browser.enter("Cluster");
        browser.enter("Details");
        browser.awaitText("Missing mutations");
        browser.press("Close", "Escape");
        browser.press("Tablecarts", "ArrowDown");
        browser.awaitText("leader");
        browser.awaitText(" ms");
        inspectOnAllScreens("cluster");
        browser.enter("Details");
        browser.awaitText("Commit index");
        inspect("group");
    }

    @Test
    void theKeySpaceShowsAHotRowAsText() throws IOException {
        browser.enter("Key space");
        browser.enter("demo");
        browser.await("document.querySelector('.segment[title*=\"led by\"]')");
        browser.enter("Show keys");
        Table demo = cluster.client.table("demo");
        ConsoleCluster.await(
                "the hot row",
                () -> {
                    for (int i = 0; i < 64; i++) demo.get(Bytes.utf8(MARKUP));
                    return browser.holds("document.body.textContent.includes('hot row <img')");
                });
        inspectOnAllScreens("keyspace");
    }

    /// It comes last: from then on the nodes look for sagas, so the cluster is never quite idle.
    @Test
    @Order(Integer.MAX_VALUE)
    void theTimelineOfASagaShowsAttemptsAndResultsAsText() throws IOException {
        var echo = SagaAction.sql("capstan", SqlStatement.of("SELECT $1::text AS echo", MARKUP));
        var refused = SagaAction.sql("capstan", SqlStatement.of("SELECT 1").expectingRows(2));
        SagaDefinition saga =
                SagaDefinition.named("trip")
                        .then(SagaStep.of("hotel", echo).compensatedBy(echo))
                        .then(SagaStep.of("payment", refused));
        cluster.client.sagas().start("trip-1", saga, Map.of());
        browser.enter("Sagas");
        browser.await("document.querySelector('.track .attempt.compensation.done')");
        browser.awaitText("{\"echo\":\"<img");
        inspectOnAllScreens("sagas");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLostValueIsShownAsText() throws IOException {
        SqlSession early = cluster.openSql();
        SqlSession late = cluster.openSql();
        try {
            execute(
                    early,
                    "CREATE TABLE drafts (id int PRIMARY KEY, body text) WITH (replication = quorum, shards = 1)");
            execute(late, "BEGIN");
            execute(late, "INSERT INTO drafts VALUES (1, 'kept')");
            execute(early, "INSERT INTO drafts VALUES (1, $$" + MARKUP + "$$)");
            execute(late, "COMMIT");
        } finally {
            List.of(early, late).forEach(SqlSession::close);
        }
        browser.enter("Conflicts");
        for (String text : List.of("overwritten", "'<img", "'kept'")) browser.awaitText(text);
        inspectOnAllScreens("conflicts");
    }

    private static void execute(SqlSession session, String sql) {
        Portal portal = session.parse(sql).getFirst().prepareOnce().bind(new Object[0]);
        var _ = portal.next();
        portal.close();
        session.sync();
    }

    @Test
    void theComparisonMeasuresLevelsAndLeavesNoRow() throws IOException {
        browser.enter("Consistency");
        browser.enter("Measure");
        browser.enter("Show for causal");
        browser.awaitText("table alter carts --consistency causal");
        browser.enter("Show for linearizable");
        browser.awaitText("table create carts_new --consistency linearizable");
        browser.awaitText("reads stale");
        inspectOnAllScreens("consistency");
        Bytes prefix = Bytes.utf8("console-probe/");
        Table carts = cluster.client.table("carts");
        ConsoleCluster.await(
                "the deletion",
                () ->
                        carts.page(prefix, prefix.prefixEnd(), 1, Bytes.EMPTY, ReadOptions.DEFAULT)
                                .rows()
                                .isEmpty());
    }

    @Test
    void aRowIsFoundEditedAndDeletedAndItsMarkupStaysText() throws IOException {
        Table demo = cluster.client.table("demo");
        Bytes key = Bytes.utf8(MARKUP);
        demo.put(key, key, Duration.ofHours(1));
        Optional<Instant> expiry = demo.get(key).orElseThrow().expiresAt();
        browser.enter("Tables");
        browser.enter("demo");
        browser.awaitText("demo: raft N=3");
        browser.type("Key begins with", "<img");
        browser.enter("Filter");
        browser.await("document.querySelectorAll('.data tbody tr').length === 1");
        browser.enter("Edit " + MARKUP);
        browser.type("Value", " größer");
        inspect("editor");
        browser.enter("Save");
        for (String text : List.of(MARKUP + " größer", "Held by", "sync the disk"))
            browser.awaitText(text);
        assertThat(demo.get(key).orElseThrow().expiresAt()).isEqualTo(expiry);
        inspectOnAllScreens("tables");
        for (String control : List.of("Edit " + MARKUP, "Delete", "Really delete"))
            browser.enter(control);
        browser.awaitText("No rows.");
        assertThat(demo.get(key)).isEmpty();
    }

    @Test
    void statementsAndSessionsAreListedAndTheirTextStaysText() throws IOException {
        SqlSession session = cluster.openSql();
        try {
            execute(session, "SELECT 42 AS \"<b id=injected>\"");
            browser.enter("Sessions");
            browser.awaitText("SELECT 42 AS \"<b id=injected>\"");
            inspectOnAllScreens("sessions");
            browser.enter(
                    browser.evaluate(
                            "[...document.querySelectorAll(`tr`)].find(row => row.textContent.includes(`SELECT 42`)).querySelector(`[aria-label^=End]`).ariaLabel"));
            browser.await("document.querySelector('dialog')?.textContent.includes('SELECT 42')");
            browser.enter("Close");
            browser.enter("Statements");
            browser.awaitText("SELECT $1 AS \"<b id=injected>\"");
            inspectOnAllScreens("statements");
        } finally {
            session.close();
        }
    }

    @Test
    void aNodeLeadsToItsHistoryWhereADragChoosesAPeriod() throws IOException {
        long yesterday = System.currentTimeMillis() - Duration.ofHours(12).toMillis();
        new HistoryFile(cluster.node(2).runner().settings().data())
                .write(new Sample(yesterday, Map.of(Series.REQUESTS, 987_654.0)));
        browser.enter("Nodes");
        browser.awaitText("iB free");
        inspect("nodes");

        browser.enter("n2");
        browser.awaitText("Disk in use");
        browser.press("Period", "End");
        browser.awaitText("up to 987,654/s on n2");
        inspectOnPhoneAndDesk("history");

        browser.drag("document.querySelector('.chart')", 0.2, 0.4, 0.5);
        browser.awaitText("There are no samples of this period.");
        browser.enter("Now");
        browser.awaitText("Disk in use");
    }

    @Test
    void aBackupShowsItsAgeAndAPausedSinkReachesTheOverview() throws IOException {
        cluster.client.createTable("outbox", Map.of("shards", "1"));
        cluster.capstan(
                "sink create hook --table outbox --to " + cluster.url(3) + "/x?token=kanarie");
        cluster.capstan("backup schedule create nightly " + cluster.folder.resolve("backups/all"));
        try {
            cluster.capstan("sink pause hook");
            browser.enter("sink hook is paused");
            browser.await(
                    "document.querySelector('[aria-label=\"Scheduled backups\"]')?.textContent.includes(' ago')");
            assertThat(browser.evaluate("document.body.textContent"))
                    .contains("outbox", "not encrypted")
                    .doesNotContain("kanarie");
            inspectOnPhoneAndDesk("jobs");
        } finally {
            cluster.capstan("sink drop hook");
            cluster.capstan("backup schedule drop nightly");
            cluster.client.dropTable("outbox");
        }
    }

    private static void inspectOnPhoneAndDesk(String name) throws IOException {
        browser.setScreen(390, "dark");
        inspect(name + "-390-dark");
        browser.setScreen(1280, "light");
        inspect(name + "-1280-light");
    }

    private void sql(String script) {
        assertThat(cluster.post(2, "sql", "{`database`:`postgres`,`sql`:`" + script + "`}"))
                .startsWith("200");
    }

    /// Runs each line for itself.
    private void runIn(String database, String lines) {
        for (String line : lines.lines().toList())
            assertThat(
                            cluster.post(
                                    1,
                                    "sql",
                                    Json.print(Map.of("database", database, "sql", line))))
                    .as(line)
                    .contains("`error`:null");
    }

    /// The text of a grid, with `|` between cells and `;` between rows.
    private static String grid(String label) {
        return ("[...document.querySelectorAll('[aria-label=\"%s\"] tbody tr')]"
                        + ".map(row => [...row.cells].map(cell => cell.textContent.trim()).join('|')).join(';')")
                .formatted(label);
    }

    private static void awaitGrid(String label, String pattern) {
        browser.await("new RegExp(%s).test(%s)".formatted(Json.print(pattern), grid(label)));
    }

    /// Opens the search once the node lists the table.
    private void searchAfter(String lastCreated) {
        ConsoleCluster.await(
                lastCreated,
                () ->
                        cluster.post(1, "relations", "{`words`:[]}")
                                .contains("`" + lastCreated + "`"));
        browser.enter("Tables");
        browser.await("/\\d found/.test(document.body.textContent)");
    }

    @Test
    void aBrowserThatOpensTheRootArrivesAtTabsInGroups() {
        browser.open(root());
        browser.await("location.href.endsWith('/console')");
        browser.awaitText("The cluster is healthy");
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('header [role=group]')].map(group => group.firstChild.textContent + group.querySelectorAll('a').length).join()"))
                .isEqualTo("Health4,Data5,Activity3,Replication4");
        browser.open(root() + "#/tables?table=demo");
        browser.awaitText("demo: raft N=3");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aSqlTableIsFoundByItsNameAndItsPageDescribesIt() throws IOException {
        runIn("postgres", "CREATE DATABASE shop\nCREATE TABLE books (id int)");
        runIn(
                "shop",
                """
                CREATE TABLE books (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, title text NOT NULL, isbn text UNIQUE, price numeric(8,2) DEFAULT 10 CHECK (price > 0))
                COMMENT ON COLUMN books.title IS 'As on the cover'
                CREATE INDEX books_by_title ON books (lower(title))
                CREATE TABLE orders (id int PRIMARY KEY, book bigint REFERENCES books, books int)
                CREATE ROLE clerks
                GRANT SELECT, UPDATE (price) ON books TO clerks
                INSERT INTO books (title, isbn) SELECT 'Volume ' || n, n FROM generate_series(1, 500) n
                ANALYZE books
                SELECT title FROM orders JOIN public.books b ON b.id = book
                UPDATE books SET price = 12 WHERE id = 7
                SELECT id, books FROM orders
                CREATE SCHEMA archive
                CREATE TABLE archive.books (id int)
                SELECT count(*) FROM archive.books
                CREATE VIEW cheap_books AS SELECT title FROM books WHERE price < 5
                """);
        searchAfter("cheap_books");
        long readings =
                browser.requestedUrls().stream().filter(url -> url.endsWith("/relations")).count();
        browser.type("Find a table", "BOOKS");
        awaitGrid(
                "SQL tables and views",
                "^books.postgres.public[^;]*;books.shop.archive[^;]*;books.shop.public.table.4.3;cheap_books.shop.public.view[^;]*$");
        assertThat(browser.requestedUrls())
                .filteredOn(url -> url.endsWith("/relations"))
                .hasSize((int) readings);
        inspectOnPhoneAndDesk("table-search");

        browser.enter("books in shop.public");
        awaitGrid(
                "Columns",
                "^id primary key.bigint.not null.generated always as identity.*As on the cover.*price.numeric.8,2..nullable.10");
        awaitGrid("Indexes", "books_by_title.not unique.btree .lower.title...[0-9.]+ K?i?B");
        awaitGrid("Checks and foreign keys", "CHECK .price > 0.*orders_book_fkey.*from orders");
        awaitGrid("Grants", "clerks.SELECT.the whole table;clerks.UPDATE.the column price");
        awaitGrid("Busiest statements", "UPDATE books SET price");
        browser.await(
                "/Rows, estimated500.*Size of one replica[1-9]/.test(document.body.textContent)");
        browser.awaitText("books: raft N=3");
        assertThat(browser.evaluate(grid("Busiest statements")))
                .contains("INSERT INTO books", "JOIN public.books")
                .doesNotContain("SELECT id, books", "archive", "CREATE", "console");
        inspectOnAllScreens("table");

        browser.evaluate("history.back()");
        browser.await("document.querySelector('[type=search]')?.value === 'BOOKS'");
        browser.enter("cheap_books in shop.public");
        browser.awaitText("WHERE books.price < 5");
        browser.open(cluster.url(1) + "#/tables?table=sql.shop");
        awaitGrid("SQL tables in it", "orders.shop.public");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void oddNamesPartitionsAndAvailableTablesHaveTheirPages() throws IOException {
        runIn("postgres", "CREATE DATABASE odd");
        runIn(
                "odd",
                """
                CREATE SCHEMA "a.b"
                CREATE TABLE "a.b"."Über's ""<b id=injected>?&" (id int PRIMARY KEY) WITH (replication = quorum, shards = 1)
                INSERT INTO "a.b"."Über's ""<b id=injected>?&" VALUES (41)
                CREATE TABLE visits (day int PRIMARY KEY) PARTITION BY RANGE (day)
                CREATE TABLE visits_early PARTITION OF visits FOR VALUES FROM (0) TO (100)
                """);
        searchAfter("visits_early");
        browser.type("Find a table", "odd.\"a.b\".uber");
        browser.enter("Find a table");
        for (String text : List.of("available table", "merged by column", "VALUES ($1)"))
            browser.awaitText(text);
        assertThat(browser.evaluate("document.activeElement.textContent"))
                .isEqualTo("Über's \"<b id=injected>?&");
        inspectOnPhoneAndDesk("table-available");
        browser.enter("Rows");
        awaitGrid("Rows", "^41");

        browser.enter("odd");
        browser.enter("visits in odd.public");
        awaitGrid("Child tables", "^visits_early.FOR VALUES FROM .0. TO .100.$");
        browser.awaitText("visits: raft N=3");
        inspect("table-partitioned");
        browser.enter("visits_early");
        browser.awaitText("A partition of visits");
    }

    @Test
    void aStatementCountsForATableOnlyWhereItNamesThatTable() {
        Map<String, Boolean> statements = new TreeMap<>();
        for (String naming :
                List.of(
                        "select 1 from a, BOOKS b",
                        "SELECT 1 FROM (SELECT 1 FROM a) x, shop.public.\"books\"",
                        "SELECT 1 FROM (a JOIN b ON a.x = b.x), ONLY books",
                        "/* app */ WITH d AS (DELETE FROM a USING books) SELECT 1",
                        "INSERT INTO books(id) VALUES ($1)",
                        "TRUNCATE a, books")) statements.put(naming, true);
        for (String other :
                List.of(
                        "SELECT a, books FROM a ORDER BY a, books",
                        "SELECT 1 FROM books.a, \"Books\", old.books",
                        "INSERT INTO a (id, books) VALUES ($1, $2)",
                        "UPDATE a SET x = $1, books = $2",
                        "SELECT 1 FROM a JOIN b USING (books) WHERE x IS DISTINCT FROM books",
                        "SELECT 'from books' -- from books",
                        "CREATE TABLE books (id int)")) statements.put(other, false);
        statements.forEach((sql, names) ->
                assertThat(
                                browser.evaluate(
                                        "import('/console/tables/busiest.js').then(it => it.namesTable(%s, {schema: 'public', name: 'books'}))"
                                                .formatted(Json.print(sql))))
                        .as(sql)
                        .isEqualTo(names.toString()));
    }

    /// Late, because its load fades only slowly.
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aHotEndIsShownWithItsRemedy() throws IOException {
        sql("CREATE TABLE visits (id serial PRIMARY KEY)");
        browser.enter("Hot spots");
        ConsoleCluster.await(
                "the hot end",
                () -> {
                    sql("INSERT INTO visits DEFAULT VALUES; COMMIT;".repeat(40));
                    return browser.holds(
                            "document.body.textContent.includes('ALTER INDEX public.visits_pkey SET (buckets = 16);')");
                });
        inspectOnPhoneAndDesk("hot-end");
        sql("DROP TABLE visits");
    }

    /// Late, because a cluster with such a SQL table is never quite idle.
    @Test
    @Order(Integer.MAX_VALUE)
    void aHotRowHasItsSqlNameAndASlowStatementItsPlan() throws IOException {
        sql(
                "CREATE TABLE stock (shop int, item text, n int, PRIMARY KEY (shop, item)) WITH (replication = 'quorum', shards = 2)");
        sql("INSERT INTO stock VALUES (7, '<b id=injected>', 1)");
        browser.enter("Hot spots");
        ConsoleCluster.await(
                "the hot row",
                () -> {
                    sql(
                            "SELECT n FROM stock WHERE shop = 7 AND item = '<b id=injected>'; COMMIT;"
                                    .repeat(40));
                    return browser.holds(
                            "document.body.textContent.includes(`postgres/public/stock (7, '<b id=injected>')`)");
                });
        inspectOnPhoneAndDesk("hot");

        sql("SELECT pg_sleep(0.11) FROM stock WHERE n = 1");
        browser.enter("Statements");
        browser.enter("Plan of SELECT pg_sleep(?)");
        browser.awaitText("Seq Scan on stock");
        browser.awaitText("(n = ?)");
        inspect("plan");
        browser.enter("Close");
    }

    @Test
    void sqlRunsAndItsTablesCanBeEdited() throws IOException {
        browser.enter("SQL");
        browser.type(
                "Script",
                """
                CREATE TABLE "My notes" (id int PRIMARY KEY, "<b id=injected>" text);
                INSERT INTO "My notes" VALUES (1, $$%s$$), (2, NULL) RETURNING *;\
                """
                        .formatted(MARKUP));
        browser.enter("Run");
        for (String text : List.of("INSERT 0 2", MARKUP, "sync the disk")) browser.awaitText(text);
        inspectOnAllScreens("sql");
        for (String control : List.of("Tables", "My notes in capstan.public", "Rows", "Edit 2"))
            browser.enter(control);
        browser.type("<b id=injected>", "it's new");
        inspect("sql-editor");
        browser.enter("Save");
        browser.type("contains", "2");
        browser.enter("Filter");
        browser.await("document.querySelector('.data tbody').textContent === `2it's newEdit`");
        editBesideOtherRows();
    }

    /// Each function and operator here would be chosen instead of the built-in one, and fails. The
    /// view and the trigger need the database's path.
    @Test
    @Order(Integer.MAX_VALUE)
    void pagesCallNoFunctionThatAUserHasPutInThePlaceOfABuiltInOne() {
        runIn("postgres", "CREATE DATABASE shadowed");
        runIn(
                "shadowed",
                """
                CREATE EXTENSION ltree; CREATE EXTENSION citext
                CREATE TABLE notes (id int, path ltree, tag citext, body text, PRIMARY KEY (id, path, tag))
                INSERT INTO notes VALUES (1, 'a.b', 'Tag', 'first'), (2, 'a.c', 'Tag', 'second')
                CREATE TABLE edits (id int)
                CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO edits VALUES (1); RETURN NULL; END'
                CREATE TRIGGER log AFTER UPDATE OR DELETE ON notes FOR EACH ROW EXECUTE FUNCTION log()
                CREATE FUNCTION counted() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM edits); END'
                CREATE VIEW total AS SELECT counted()
                """);
        String fails = " LANGUAGE plpgsql AS 'BEGIN RAISE ''shadowed''; END'";
        for (String function :
                List.of(
                        "obj_description(oid, text) RETURNS text",
                        "md5(text) RETURNS text",
                        "lower(text) RETURNS text",
                        "concat(text) RETURNS text",
                        "num_nulls(text) RETURNS int",
                        "same(int, int) RETURNS bool",
                        "same(text, text) RETURNS bool"))
            runIn("shadowed", "CREATE FUNCTION " + function + fails);
        runIn(
                "shadowed",
                """
                CREATE OPERATOR = (LEFTARG = int, RIGHTARG = int, FUNCTION = same)
                CREATE OPERATOR > (LEFTARG = int, RIGHTARG = int, FUNCTION = same)
                CREATE OPERATOR = (LEFTARG = text, RIGHTARG = text, FUNCTION = same)
                ALTER DATABASE shadowed SET search_path = public, pg_catalog
                """);
        String page = cluster.url(1) + "#/tables?database=shadowed&schema=public&name=";
        browser.open(page + "notes");
        browser.awaitText("owned by");
        for (String control : List.of("Rows", "Edit 2")) browser.enter(control);
        browser.type("body", "changed");
        browser.enter("Save");
        awaitGrid("Rows", "first.*changed");
        browser.type("contains", "2");
        browser.enter("Filter");
        awaitGrid("Rows", "^2[^;]*$");
        for (String control : List.of("Edit 2", "Delete", "Really delete")) browser.enter(control);
        browser.awaitText("No rows.");
        browser.open(page + "total");
        browser.awaitText("SELECT public.counted()");
        browser.enter("Rows");
        awaitGrid("Rows", "^2");
        for (String purpose : List.of("catalog", "read_rows"))
            assertThat(
                            cluster.post(
                                    1,
                                    "sql/page",
                                    "{`database`:`shadowed`,`sql`:`DELETE FROM public.edits`,`purpose`:`"
                                            + purpose
                                            + "`}"))
                    .contains("read-only transaction");
    }

    /// The filter shows row 2. A row with its key appears in an inheriting table.
    private void editBesideOtherRows() {
        SqlSession session = cluster.openSql();
        try {
            execute(session, "CREATE TABLE twin () INHERITS (\"My notes\")");
            execute(session, "INSERT INTO twin VALUES (2, 'it''s new')");
            execute(
                    session,
                    "UPDATE ONLY \"My notes\" SET \"<b id=injected>\" = E'a\\r\\nb' WHERE id = 2");
            for (String control : List.of("Edit 2", "Delete", "Really delete"))
                browser.enter(control);
            browser.awaitText("was changed meanwhile");
            execute(session, "DROP TABLE twin");
        } finally {
            session.close();
        }
        for (String control : List.of("Close", "Filter")) browser.enter(control);
        browser.await("document.querySelector('.data tbody').textContent === '2a\\r\\nbEdit'");
        browser.enter("Edit 2");
        browser.type("<b id=injected>", "x");
        browser.enter("Save");
        browser.await(
                "/^2(ax\\r\\nb|a\\r\\nbx)Edit$/.test(document.querySelector('.data tbody').textContent)");
        for (String control : List.of("Edit 2", "Delete", "Really delete")) browser.enter(control);
        browser.awaitText("No rows.");
    }
}
