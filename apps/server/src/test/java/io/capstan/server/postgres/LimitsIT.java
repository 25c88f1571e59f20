package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.server.listener.Listener;
import io.capstan.server.listener.OpenConnections;
import io.capstan.server.listener.SessionSocket;
import io.capstan.server.port.network.Transport;
import io.capstan.server.security.Caller;
import io.capstan.server.telemetry.Telemetry;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that asks for too much gets an error, and the node goes on serving the others.
@Tag("slow")
class LimitsIT {
    private static final String ENDLESS = "generate_series(1, 100000000000) g";
    private static SingleNode node;
    private final List<RawClient> clients = new ArrayList<>();

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = new SingleNode(folder);
    }

    @AfterAll
    static void aStoppingNodeTellsItsClients() throws IOException {
        try (var client = RawClient.connect(node.address())) {
            node.drain();
            assertThat(client.readUntil('Z')).isEqualTo("E:57P01 closed");
        } finally {
            node.close();
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : clients) client.close();
    }

    @Test
    void oversizedStatementsAreRefusedAndTheSessionGoesOn() throws IOException {
        RawClient client = connect();
        assertThat(client.query("select 1 in (" + "1,".repeat(1_000_000) + "1)"))
                .matches("E:5400. Z:I");
        assertThat(client.query("select " + "(".repeat(10_000) + "1" + ")".repeat(10_000)))
                .isEqualTo("E:54001 Z:I");
        assertThat(client.query(" ".repeat(130 << 20))).isEqualTo("E:54000 Z:I");
        assertThat(client.query("select 1")).contains("D:1");
    }

    @Test
    void aStatementEndsAtItsMemoryOrTimeLimit() throws IOException {
        RawClient client = connect();
        assertThat(
                        client.query(
                                "select array(select repeat('x', 10000) || g from "
                                        + ENDLESS
                                        + ")"))
                .isEqualTo("E:53200 Z:I");
        client.query("set statement_timeout = 50");
        assertThat(client.query("select count(*) from " + ENDLESS)).isEqualTo("E:57014 Z:I");
    }

    @Test
    void busyStatementsLeaveTimeForTheirCancelRequests() throws IOException {
        for (int i = 0; i < 4; i++)
            connect().sendQuery("commit; select count(*) from " + ENDLESS).readUntil('N');
        for (RawClient client : clients) {
            RawClient.cancel(node.address(), client.key());
            assertThat(client.readUntil('Z')).endsWith("E:57014 Z:I");
        }
    }

    @Test
    void aClientThatNeverReadsLosesItsConnectionAndItsLocks() throws IOException {
        RawClient other = connect();
        other.query("create table t (id int primary key, n int); insert into t values (1, 0)");
        connect()
                .sendQuery("begin; update t set n = 5; select repeat('x', 1000) from " + ENDLESS)
                .readUntil('T');

        assertThat(other.query("update t set n = n + 1 returning n"))
                .isEqualTo("T D:1 C:UPDATE 1 Z:I");
    }

    @Test
    void aClientThatPipelinesAndNeverReadsIsStoppedAndDisconnected() throws IOException {
        RawClient client = connect();
        client.query("create table wide (id int primary key, note text)");
        client.query("insert into wide values (1, repeat('x', 30000))");
        String padded = "select note from wide where id = 1" + " ".repeat(500);

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 200_000; i++) client.sendQuery(padded).send();
                        })
                .isInstanceOf(SocketException.class);
    }

    @Test
    void largeMessagesAndAnswersPassInPieces() throws IOException {
        RawClient client = connect();
        String text = "0123456789".repeat(300_000);
        assertThat(client.query("select md5('" + text + "') = md5(repeat('0123456789', 300000))"))
                .contains("D:t");
        assertThat(client.query("copy (select repeat('0123456789', 300000)) to stdout"))
                .isEqualTo("H d:" + text + " c C:COPY 1 Z:I");
    }

    @Test
    void aFullNodeRefusesSessionsButTakesCancelRequests() throws IOException {
        RawClient first = connect();
        String answer = "";
        for (int i = 0; i < SingleNode.MAX_CONNECTIONS; i++) answer = open().start();
        assertThat(answer).isEqualTo("E:53300 closed");

        first.sendQuery("commit; select pg_sleep(60)").readUntil('N');
        RawClient.cancel(node.address(), first.key());
        assertThat(first.readUntil('Z')).endsWith("E:57014 Z:I");
        for (RawClient client : clients.subList(0, SingleNode.MAX_CONNECTIONS))
            client.message('X', "").readUntil('Z');
    }

    @Test
    void silentConnectionsKeepNobodyOut() throws IOException {
        for (int i = 0; i < 2 * OpenConnections.SPARE_SOCKETS; i++) open();
        assertThat(connect().query("select 1")).contains("D:1");
        assertThat(clients.getFirst().readUntil('Z')).isEqualTo("closed");
    }

    @Test
    void anotherProtocolIsRefused() throws IOException {
        assertThat(open().raw("GET / HTTP/1.1\r\n\r\n").readUntil('Z')).isEqualTo("E:08P01 closed");
    }

    @Test
    void aTakenPortIsAnErrorOnlyIfItWasAskedFor() {
        SessionFactory none =
                new SessionFactory() {
                    @Override
                    public int newProcessId() {
                        return 1;
                    }

                    @Override
                    public SqlSession open(
                            OpenSessionRequest request,
                            Caller caller,
                            SqlClient client,
                            SessionSocket socket) {
                        throw SqlException.unsupported("SQL");
                    }
                };
        var protocol = new PostgresProtocol(none);
        var askedFor = new PostgresSettings(node.address(), false, 1, 1, Duration.ofSeconds(1));
        try (var telemetry = new Telemetry("n2", Optional.empty());
                var transport = new Transport();
                var loops = transport.loops("n2", 1);
                var port =
                        Listener.open(
                                PostgresSettings.onLoopback(node.address().getPort()).listener(),
                                protocol,
                                loops,
                                telemetry,
                                Optional.empty())) {
            assertThat(port.address()).isNotEqualTo(node.address());
            assertThatThrownBy(() ->
                            Listener.open(
                                    askedFor.listener(),
                                    protocol,
                                    loops,
                                    telemetry,
                                    Optional.empty()))
                    .hasMessageContaining("cannot listen for SQL");
        }
    }

    private RawClient open() throws IOException {
        clients.add(new RawClient(node.address()));
        return clients.getLast();
    }

    private RawClient connect() throws IOException {
        clients.add(RawClient.connect(node.address()));
        return clients.getLast();
    }
}
