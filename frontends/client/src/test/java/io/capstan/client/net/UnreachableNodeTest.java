package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A write that reached no node is reported as refused, because it certainly had no effect.
@Tag("slow")
class UnreachableNodeTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    @Test
    void aWriteToAClosedPortIsRefusedNamingTheAddress() throws IOException {
        int port;
        try (ServerSocket gone = new ServerSocket(0, 1, HERE)) {
            port = gone.getLocalPort();
        }

        isRefused(port, Duration.ofMillis(200));
    }

    /// Like a machine that is switched off: it does not even refuse the connection.
    @Test
    void aWriteToASilentMachineIsRefused() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, HERE)) {
            List<Socket> crowd = fillAcceptQueue(silent);

            isRefused(silent.getLocalPort(), Duration.ofMillis(900));

            for (Socket each : crowd) each.close();
        }
    }

    /// A command of several requests ends when its time is over, not when each has had its own.
    @Test
    void theTotalDeadlineHoldsForAllRequestsTogether() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, HERE);
                CapstanClient client =
                        CapstanClient.builder()
                                .contact("localhost:" + silent.getLocalPort())
                                .deadline(Duration.ofHours(1))
                                .totalDeadline(Duration.ofMillis(300))
                                .build()) {
            for (ErrorCode code : List.of(ErrorCode.NO_ANSWER, ErrorCode.EXPIRED))
                assertThatThrownBy(() -> client.table("t"))
                        .isInstanceOfSatisfying(
                                CapstanException.class,
                                refused -> assertThat(refused.code()).contains(code));
        }
    }

    private static void isRefused(int port, Duration deadline) {
        String address = "127.0.0.1:" + port;
        try (CapstanClient client =
                CapstanClient.builder().contact(address).deadline(deadline).build()) {
            NodeOutcome outcome =
                    client.send(
                                    new TableId(7),
                                    Consistency.LINEARIZABLE,
                                    Requests.put(Bytes.utf8("k"), Bytes.utf8("v")))
                            .toCompletableFuture()
                            .join()
                            .outcome();
            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Refusal.class,
                            refused -> {
                                assertThat(refused.code()).isEqualTo(ErrorCode.NO_ANSWER);
                                assertThat(refused.message()).contains("nothing was", address);
                            });
        }
    }

    /// Connects until the server's accept queue is full. One timeout can mean a busy machine;
    /// several in a row do not.
    private static List<Socket> fillAcceptQueue(ServerSocket server) throws IOException {
        List<Socket> crowd = new ArrayList<>();
        int unheard = 0;
        while (unheard < 4) {
            Socket next = new Socket();
            crowd.add(next);
            try {
                next.connect(server.getLocalSocketAddress(), 50);
                unheard = 0;
            } catch (SocketTimeoutException silent) {
                unheard++;
            }
        }
        return crowd;
    }
}
