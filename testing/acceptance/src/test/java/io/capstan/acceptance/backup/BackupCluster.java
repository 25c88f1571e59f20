package io.capstan.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.server.local.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Three real nodes, reached by commands, the Java client and SQL.
final class BackupCluster implements AutoCloseable {
    final LocalCluster nodes;
    final CapstanClient client;

    BackupCluster(Path folder) {
        nodes = LocalCluster.start(new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false));
        client = CapstanClient.builder().contact(address()).build();
        while (client.systemTable().get(CatalogKeys.CLUSTER_VERSION).isEmpty())
            LockSupport.parkNanos(20_000_000);
    }

    private String address() {
        return nodes.entries().getFirst().address();
    }

    /// Runs a command that must end with this code, and returns all that it printed.
    String run(int exitCode, String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of(more));
        if (!command.matches("(backup (list|verify)|sql ).*"))
            arguments.add("--server=" + address());
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = Capstan.run(new Terminal(out, out, false), arguments.toArray(String[]::new));
        assertThat(code).as("%s: %s", command, text).isEqualTo(exitCode);
        return text.toString();
    }

    /// Creates a table with the keys `k0`, `k1`, and so on, each with the value `100`.
    Table table(String name, String options, int rows) {
        run(0, "table create " + name + " " + options);
        Table table = client.table(name);
        IntStream.range(0, rows)
                .mapToObj(i -> table.putAsync(key(i), Bytes.utf8("100")).toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
        return table;
    }

    static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    List<String> rows(String table) {
        List<String> rows = new ArrayList<>();
        client.table(table)
                .scan(
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        row -> rows.add(row.key() + "=" + row.value() + " " + row.expiry()));
        return rows.stream().sorted().toList();
    }

    /// Returns the first value of the result, if there is one.
    String sql(String database, String sql) throws SQLException {
        try (Connection connection = connect(0, database)) {
            return sql(connection, sql);
        }
    }

    Connection connect(int node, String database) throws SQLException {
        return DriverManager.getConnection("jdbc:" + url(node, database) + "?user=capstan");
    }

    String url(int node, String database) {
        return "postgresql://" + nodes.sqlAddresses().get(node) + "/" + database;
    }

    static String sql(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    /// A time after all writes to the table so far, and before all later ones.
    String timeAfterWrites(String table) {
        AtomicLong millis = new AtomicLong(System.currentTimeMillis());
        client.table(table)
                .scan(
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        row -> millis.accumulateAndGet(row.version().millis(), Math::max));
        while (System.currentTimeMillis() <= millis.get() + 1) LockSupport.parkNanos(1_000_000);
        return Instant.ofEpochMilli(millis.get()).toString();
    }

    @Override
    public void close() {
        client.close();
        nodes.close();
    }
}
