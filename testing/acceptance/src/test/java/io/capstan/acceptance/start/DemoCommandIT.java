package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stops `capstan demo` with a signal, and restarts it with its sample database.
@Tag("slow")
class DemoCommandIT {
    @TempDir Path folder;

    @Test
    void aDemoStopsCleanlyAndRestartsFromItsKeptFolder() throws IOException, SQLException {
        Path data = folder.resolve("data");
        for (int start = 1; start <= 2; start++) {
            try (NodeProcess demo =
                    NodeProcess.demo(folder, "--sample", "--keep", data.toString())) {
                assertThat(demo.firstLine()).as(demo.errors()).startsWith("ready: 127.0.0.1:");
                // The second start neither fills the sample again, nor brings back what was
                // deleted.
                assertThat(deleteOpenLoans(demo.firstLine())).isEqualTo(start == 1 ? 4 : 0);
                demo.terminate();
                assertThat(demo.exitCode()).as(demo.errors()).isZero();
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
