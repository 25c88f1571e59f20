package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.local.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Three real nodes with several event loops, and the ways in which clients reach them.
final class SqlCluster implements AutoCloseable {
    private final Path folder;
    private final LocalCluster nodes;

    SqlCluster(Path folder) {
        this.folder = folder;
        nodes =
                LocalCluster.start(
                        new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false, 3)
                                .withSagaHosts(
                                        ((ParseResult.Value<AllowedHosts>)
                                                        AllowedHosts.parse("127.0.0.1:*"))
                                                .value()));
    }

    String url() {
        return url(0);
    }

    String url(int node) {
        return "postgresql://" + nodes.sqlAddresses().get(node) + "/capstan?user=capstan";
    }

    String server() {
        return "--server " + nodes.entries().getFirst().address();
    }

    /// Connects to node 0, 1 or 2.
    Connection connect(int node) throws SQLException {
        return DriverManager.getConnection("jdbc:" + url(node));
    }

    CapstanClient javaClient() {
        return CapstanClient.builder().contact(nodes.entries().getFirst().address()).build();
    }

    /// Runs SQL, and returns the first column of its result with commas between the rows.
    static String run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql) ? column(statement.getResultSet(), 1) : "";
        }
    }

    static String column(ResultSet rows, int number) throws SQLException {
        StringJoiner values = new StringJoiner(",");
        while (rows.next()) values.add(rows.getString(number));
        return values.toString();
    }

    /// Runs one of PostgreSQL's programs, which must succeed, and returns all that it printed.
    /// Skips the test if the program is not installed.
    String runProgram(String commandLine, String input) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(commandLine.split(" ", -1)));
        command.add(url());
        OtherPrograms.require(command.getFirst(), isInstalled(command.getFirst()));
        Path output = folder.resolve("output");
        var builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .redirectInput(Files.writeString(folder.resolve("input"), input).toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try {
            int code = process.waitFor();
            assertThat(code).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    @Override
    public void close() {
        nodes.close();
    }

    /// Runs a command of `capstan`, which must succeed, and returns all that it printed.
    String runCommand(String words) {
        return runCommand(words, 0);
    }

    String runCommand(String words, int exitCode) {
        String address = words.startsWith("sql ") ? url() : server();
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        int code =
                Capstan.run(new Terminal(out, out, false), (words + " " + address).split(" ", -1));
        assertThat(code).as(printed.toString()).isEqualTo(exitCode);
        return printed.toString();
    }
}
