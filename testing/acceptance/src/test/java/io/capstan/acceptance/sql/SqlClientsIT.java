package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.sql.differential.Differences;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the tests of all real clients on one cluster.
@Tag("slow")
@Timeout(120)
class SqlClientsIT {
    private static SqlCluster shared;

    @BeforeAll
    static void startCluster(@TempDir Path folder) {
        shared = new SqlCluster(folder);
    }

    @AfterAll
    static void stopCluster() {
        shared.close();
    }

    @Nested
    class Programs extends PsqlAndPgbenchCases {
        Programs() {
            super(shared);
        }
    }

    @Nested
    class Jdbc extends JdbcCases {
        Jdbc() {
            super(shared);
        }
    }

    @Nested
    class Hibernate extends HibernateCases {
        Hibernate() {
            super(shared);
        }
    }

    @Nested
    class Hermitage extends HermitageCases {
        Hermitage() {
            super(shared);
        }
    }

    @Nested
    class Concurrency extends ConcurrencyCases {
        Concurrency() {
            super(shared);
        }
    }

    @Nested
    class TableNames extends TableNameCases {
        TableNames() {
            super(shared);
        }
    }

    @Nested
    class Policies extends PolicyCases {
        Policies() {
            super(shared);
        }
    }

    @Nested
    class AscendingKeys extends AscendingKeyCases {
        AscendingKeys() {
            super(shared);
        }
    }

    @Nested
    class Migrations extends MigrationCases {
        Migrations() {
            super(shared);
        }
    }

    /// Unlike the store in memory, a node has short paths and runs programs at its shards.
    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void statementsGetTheAnswersOfPostgres() throws Exception {
        OtherPrograms.require("PostgreSQL", PostgresServer.isInstalled());
        try (Connection connection = shared.connect(0)) {
            SqlCluster.run(connection, "create database differential");
        }
        if (Boolean.getBoolean("capstan.continues"))
            try (Connection connection =
                    DriverManager.getConnection(
                            "jdbc:" + shared.url().replace("/capstan?", "/differential?"))) {
                SqlCluster.run(
                        connection,
                        "alter database differential set capstan.on_partition = 'continue'");
            }
        URI node = URI.create(shared.url(1));
        try (var paths = new ShortPathCounts()) {
            Set<String> differences =
                    Differences.ofNode(
                            new InetSocketAddress(node.getHost(), node.getPort()),
                            "differential",
                            Seeds.of("differential", 5),
                            List.of("long-keys", "late-effects", "row-versions"));
            ShortPathCounts.Counts counts = paths.stop();
            System.out.println(counts);

            assertThat(differences).isEmpty();
            assertThat(counts.endedOnLoop()).isGreaterThan(100);
            assertThat(counts.withSharedPlan()).isGreaterThan(100);
        }
    }

    @Nested
    class Shell extends SqlCommandCases {
        Shell() {
            super(shared);
        }
    }
}
