package io.capstan.acceptance.counts;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.SqlSession;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.policy.AccessMode;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.live.wire.WireSession;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// The operations whose work is counted, with their tables and clients.
final class CountedOperations {
    /// `run` gets another number each time. The counts of a large operation include background
    /// work, and vary too much to be compared with their record.
    record Operation(String name, int runs, boolean isLarge, IntConsumer run) {}

    private static final int RUNS = 200;
    private static final int LONG_RUNS = 20;
    private static final int BULK_RUNS = 4;
    private static final int ACCOUNTS = 1_000;
    private static final int KEYS = 50;
    private static final String VALUE = "v".repeat(100);
    private static final String SELECT = "SELECT balance FROM accounts WHERE id = ";
    private static final int BRANCHES = ACCOUNTS / 5;
    private static final String LOOKUP = "SELECT amount FROM purchases WHERE branch = ?";

    private final ProcessCluster cluster;
    private final ClusterNode node;
    private final List<Operation> operations = new ArrayList<>();

    private CountedOperations(ProcessCluster cluster, ClusterNode node) {
        this.cluster = cluster;
        this.node = node;
    }

    /// They must run in this order, because the gets read what the puts have written.
    static List<Operation> prepare(ProcessCluster cluster, ClusterNode node) {
        var all = new CountedOperations(cluster, node);
        all.addSql();
        all.addNative();
        all.addGateway("CQL", Frontend.CQL, "QUORUM");
        all.addGateway("DynamoDB", Frontend.DYNAMODB, "ConsistentRead");
        all.addGateway("etcd", Frontend.ETCD, AccessMode.DEFAULT);
        all.addGateway("Redis", Frontend.REDIS, AccessMode.DEFAULT);
        if (Boolean.getBoolean("capstan.counts.large")) all.addLargeData();
        return all.operations;
    }

    private void add(String name, IntConsumer run) {
        operations.add(new Operation(name, RUNS, false, run));
    }

    private void addSql() {
        SqlSession text = connect("preferQueryMode=simple");
        SqlSession unnamed = connect("prepareThreshold=0");
        SqlSession named = connect("prepareThreshold=1");
        createTables(text);
        add("SQL select, prepared", n -> isZero(named.prepared(SELECT + "?", account(n))));
        add("SQL select, unnamed", n -> isZero(unnamed.prepared(SELECT + "?", account(n))));
        add("SQL select, as text", n -> isZero(text.run(SELECT + account(n))));
        add(
                "SQL lookup of five rows by index",
                n -> assertThat(named.prepared(LOOKUP, n % BRANCHES)).hasLineCount(5));
        add("SQL insert", n -> named.prepared("INSERT INTO notes VALUES (?, ?)", n, VALUE));
        add("SQL transfer", n -> transfer(named, account(n), 1 + n % 10));
        operations.add(
                new Operation(
                        "SQL loop of 20 queries",
                        LONG_RUNS,
                        false,
                        _ -> named.prepared("SELECT total(20)")));
    }

    /// The table `cold` fills a memory table of the store, so its first rows soon lie in a file.
    /// Each select then reads a block that nothing has read before.
    private void addLargeData() {
        SqlSession sql = connect("prepareThreshold=1");
        String load =
                "INSERT INTO bulk SELECT n, n * 7919 % 1000, repeat('v', 100) FROM generate_series(1, 10000) n; COMMIT";
        sql.run(
                "BEGIN; CREATE TABLE cold (id int PRIMARY KEY, kind int, body text)",
                "INSERT INTO cold SELECT n, 0, repeat('v', 1000) FROM generate_series(1, 36000) n; COMMIT",
                "BEGIN; CREATE TABLE bulk (id int PRIMARY KEY, kind int, body text)",
                load,
                "ANALYZE cold, bulk");
        addBulk("scan", () -> sql.run("SELECT sum(kind) FROM bulk WHERE body <> ''"));
        operations.add(
                new Operation(
                        "SQL select beyond the caches",
                        RUNS,
                        true,
                        n ->
                                isZero(
                                        sql.prepared(
                                                "SELECT kind FROM cold WHERE id = ?",
                                                1 + 17 * n))));
        addBulk("index build", () -> sql.run("BEGIN; CREATE INDEX ON bulk (kind); ROLLBACK"));
        addBulk("load", () -> sql.run("BEGIN; TRUNCATE bulk; " + load));
        addBackup(sql, load);
    }

    /// It saves a database that has no other rows. The command's own work is not counted.
    private void addBackup(SqlSession sql, String load) {
        sql.run("CREATE DATABASE saved");
        String url = node.jdbcUrl().replace("/capstan?", "/saved?");
        try (var saved = new SqlSession(() -> DriverManager.getConnection(url))) {
            saved.run("BEGIN; CREATE TABLE bulk (id int PRIMARY KEY, kind int, body text)", load);
        }
        Path backups = cluster.folder().resolve("backups");
        addBulk("backup", () -> node.succeeds("backup create --table sql.saved", backups));
    }

    private void addBulk(String name, Runnable run) {
        operations.add(
                new Operation("SQL " + name + " of 10,000 rows", BULK_RUNS, true, _ -> run.run()));
    }

    private SqlSession connect(String setting) {
        return cluster.closeLater(
                new SqlSession(() -> DriverManager.getConnection(node.jdbcUrl() + "&" + setting)));
    }

    private static void createTables(SqlSession sql) {
        if (Boolean.getBoolean("capstan.continues"))
            sql.run("ALTER DATABASE capstan SET capstan.on_partition = 'continue'");
        sql.run(
                "CREATE TABLE branches (id int PRIMARY KEY, balance int)",
                "CREATE TABLE tellers (id int PRIMARY KEY, branch int, balance int)",
                "CREATE TABLE accounts (id int PRIMARY KEY, branch int, balance int, filler char(84))",
                "CREATE TABLE history (teller int, branch int, account int, delta int, at timestamp)",
                "CREATE TABLE notes (id int PRIMARY KEY, body text)",
                "CREATE TABLE purchases (id int PRIMARY KEY, branch int, amount int)",
                "CREATE INDEX ON purchases (branch)",
                "INSERT INTO purchases SELECT n, n %% %d, 0 FROM generate_series(1, %d) n"
                        .formatted(BRANCHES, ACCOUNTS),
                "INSERT INTO branches VALUES (1, 0)",
                "INSERT INTO tellers SELECT n, 1, 0 FROM generate_series(1, 10) n",
                "INSERT INTO accounts SELECT n, 1, 0, '' FROM generate_series(1, "
                        + ACCOUNTS
                        + ") n",
                """
                CREATE FUNCTION total(count int) RETURNS int LANGUAGE plpgsql AS $$
                DECLARE sum int := 0; one int;
                BEGIN
                    FOR n IN 1..count LOOP
                        SELECT balance INTO one FROM accounts WHERE id = n;
                        sum := sum + one;
                    END LOOP;
                    RETURN sum;
                END $$\
                """,
                "ANALYZE");
    }

    private static int account(int number) {
        return 1 + number % ACCOUNTS;
    }

    private static void isZero(String balance) {
        assertThat(balance).isEqualTo("0");
    }

    /// The seven statements of a transaction of TPC-B.
    private static void transfer(SqlSession sql, int account, int teller) {
        sql.prepared("BEGIN");
        sql.prepared("UPDATE accounts SET balance = balance + ? WHERE id = ?", 5, account);
        sql.prepared(SELECT + "?", account);
        sql.prepared("UPDATE tellers SET balance = balance + ? WHERE id = ?", 5, teller);
        sql.prepared("UPDATE branches SET balance = balance + ? WHERE id = ?", 5, 1);
        sql.prepared(
                "INSERT INTO history VALUES (?, ?, ?, ?, current_timestamp)",
                teller,
                1,
                account,
                5);
        sql.prepared("COMMIT");
    }

    private void addNative() {
        CapstanClient client =
                cluster.closeLater(CapstanClient.builder().contact(node.address()).build());
        client.createTable("pairs", Map.of("shards", "1", "replicas", "1"));
        Table table = client.table("pairs");
        add("native put", n -> table.put(Bytes.utf8(key(n)), Bytes.utf8(VALUE)));
        add("native get", n -> assertThat(table.get(Bytes.utf8(key(n)))).isPresent());
    }

    private void addGateway(String name, Frontend frontend, String mode) {
        WireSession session =
                cluster.closeLater(
                        WireSession.open(
                                frontend,
                                node.addressOf(frontend.word()),
                                mode,
                                Duration.ofMinutes(1)));
        session.createTable(new TreeMap<>(Map.of("replicas", "1")));
        add(name + " put", n -> session.put(key(n), VALUE));
        add(name + " get", n -> assertThat(session.get(key(n))).contains(VALUE));
    }

    private static String key(int number) {
        return "key" + (100 + number % KEYS);
    }
}
