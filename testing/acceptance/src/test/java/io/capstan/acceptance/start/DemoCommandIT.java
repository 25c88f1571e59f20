package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/// Stops `capstan demo` with a signal, and restarts it with its sample database.
@ProcessTest
class DemoCommandIT {

    @Test
    void aDemoStopsCleanlyAndRestartsFromItsKeptFolder(ProcessCluster cluster)
            throws IOException, SQLException {
        Path data = cluster.folder().resolve("data");
        for (int start = 1; start <= 2; start++) {
            try (NodeProcess demo =
                    cluster.spawn(
                            "demo",
                            "--port",
                            "0",
                            "--regions",
                            start == 1 ? "1" : "0",
                            "--sample",
                            "--keep",
                            data.toString())) {
                assertThat(demo.readyLine()).as(demo.log()).startsWith("ready: 127.0.0.1:");
                // The second start neither fills the sample again, nor brings back what was
                // deleted.
                assertThat(deleteOpenLoans(demo.readyLine())).isEqualTo(start == 1 ? 4 : 0);
                demo.terminate();
                assertThat(demo.exitCode()).as(demo.log()).isZero();
            }
        }
        assertThat(Files.isDirectory(data)).isTrue();
    }

    private static int deleteOpenLoans(String readyLine) throws SQLException {
        Address node = Address.parse(readyLine.split("[ ,]", -1)[1]);
        String url = "jdbc:postgresql://127.0.0.1:" + LocalPorts.sqlOf(node.port()) + "/sample";
        try (Connection connection = DriverManager.getConnection(url, "capstan", "");
                Statement statement = connection.createStatement()) {
            return statement.executeUpdate("DELETE FROM loans WHERE returned IS NULL");
        }
    }
}
