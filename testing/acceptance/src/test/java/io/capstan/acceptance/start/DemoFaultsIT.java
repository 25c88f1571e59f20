package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.Retries;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.core.policy.AccessMode;
import io.capstan.junit.CapstanExtension;
import io.capstan.junit.TestCluster;
import io.capstan.junit.TestNode;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.live.wire.WireSession;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Uses the JUnit extension and `capstan fault` as the tests of an application do.
@Tag("slow")
class DemoFaultsIT {
    @RegisterExtension
    static final CapstanExtension CAPSTAN =
            new CapstanExtension(
                    TestCluster.builder()
                            .regions(3)
                            .command(
                                    ProcessCluster.command(List.of())
                                            .command()
                                            .toArray(String[]::new)));

    @BeforeEach
    void noFaultIsLeftOfAnEarlierTest() {
        assertThat(fault("status"))
                .startsWith("0")
                .doesNotContain("cut", "ms", "stopped", "paused");
    }

    @Test
    void aRegionThatIsCutOffWritesAgainAfterHealing(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.node("asia").connect();
                Statement asia = connection.createStatement()) {
            asia.execute("CREATE TABLE stock (id int PRIMARY KEY); SET statement_timeout = '1s'");
            cluster.cut("asia");
            // If asia leads the shard, it answers until its lease ends.
            Retries.eventually(() ->
                    assertThatThrownBy(() -> asia.execute("SELECT * FROM stock FOR UPDATE"))
                            .isInstanceOf(SQLException.class));
            cluster.heal();
            asia.execute("RESET statement_timeout; INSERT INTO stock VALUES (2)");
        }
    }

    @Test
    void aStoppedNodeComesBackAtItsAddresses(TestCluster cluster) throws SQLException {
        TestNode node = cluster.node("n1");
        cluster.stop("n1");
        assertThatThrownBy(node::connect).hasMessageContaining("refused");
        assertThat(fault("url", "eu")).contains(node.sqlAddress());
        cluster.start("n1");
        node.connect().close();
        assertThat(fault("status", "--json")).contains(node.cqlAddress());
    }

    @Test
    void faultsAddUp() {
        fault("cut", "eu", "--from", "us");
        assertThat(fault("delay", "n1", "--by", "50ms", "--for", "5m"))
                .contains("n2 cut, n3 50ms")
                .containsPattern("end in [23]\\d\\d s");
    }

    @Test
    void aFaultThatMeansNothingIsRefusedWithItsCause(TestCluster cluster) {
        assertThat(fault("cut", "mars")).startsWith("1").contains("n1, n2, n3, eu, us, asia");
        assertThat(fault("cut", "eu,us", "n3")).startsWith("1").contains("no node is left");
        assertThat(fault("stop", "n2", "--for", "2h")).startsWith("1").contains("to 1h");
        assertThatThrownBy(() -> cluster.delay(Duration.ofSeconds(3), "n1"))
                .hasMessageContaining("0 to 2000 ms");
    }

    @ParameterizedTest
    @EnumSource(Frontend.class)
    void theVerifiersClientsWorkAtTheAddressesOfANode(Frontend frontend, TestCluster cluster) {
        TestNode node = cluster.node("n2");
        String address =
                switch (frontend) {
                    case SQL -> node.sqlAddress();
                    case CQL -> node.cqlAddress();
                    case DYNAMODB -> node.dynamoDbEndpoint().getAuthority();
                    case ETCD -> node.etcdEndpoint().getAuthority();
                    case REDIS -> node.redisAddress();
                    case ZOOKEEPER -> node.zookeeperAddress();
                    case KAFKA -> node.kafkaAddress();
                };
        String mode = frontend == Frontend.CQL ? "QUORUM" : AccessMode.DEFAULT;
        try (WireSession session =
                WireSession.open(frontend, Address.parse(address), mode, Duration.ofMinutes(1))) {
            session.createTable(new TreeMap<>());
            session.putAll(List.of("a", "b"), "1");
            assertThat(session.get("b")).contains("1");
            if (frontend == Frontend.KAFKA) return;
            assertThat(session.compareAndSet("a", Optional.empty(), "2")).isFalse();
            assertThat(session.compareAndSet("a", Optional.of("1"), "3")).isTrue();
            assertThat(session.get("a")).contains("3");
        }
    }

    /// The exit code and the output.
    private static String fault(String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addFirst("fault");
        words.add("--server=" + CAPSTAN.cluster().node("n1").address());
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        return Capstan.run(new Terminal(writer, writer, false), words.toArray(String[]::new))
                + " "
                + output;
    }
}
