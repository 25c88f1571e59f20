package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FinishedRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientCloseTest {
    private static final int CLIENTS = 20;
    private static final int REQUESTS = 200;

    /// Some requests come before the end of the session, some after it, and some between.
    @Test
    void everyRequestThatRacesTheCloseCompletes() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < CLIENTS; i++) {
                List<CompletableFuture<FinishedRequest>> results = race(silent.getLocalPort());
                for (CompletableFuture<FinishedRequest> result : results)
                    assertThat(result.get(20, TimeUnit.SECONDS).outcome())
                            .isNotInstanceOf(Outcome.Done.class);
            }
        }
    }

    private static List<CompletableFuture<FinishedRequest>> race(int port) throws Exception {
        CapstanClient client = CapstanClient.builder().contact("127.0.0.1:" + port).build();
        List<CompletableFuture<FinishedRequest>> results = new ArrayList<>();
        CountDownLatch begun = new CountDownLatch(REQUESTS / 4);
        Thread submitting =
                Thread.ofPlatform()
                        .start(() -> {
                            for (int i = 0; i < REQUESTS; i++) {
                                results.add(submit(client, i));
                                begun.countDown();
                            }
                        });
        begun.await();
        client.close();
        submitting.join();
        assertThat(results).hasSize(REQUESTS);
        return results;
    }

    private static CompletableFuture<FinishedRequest> submit(CapstanClient client, int number) {
        Bytes key = Bytes.ofLong(number);
        return client.send(new TableId(7), Consistency.EVENTUAL, Requests.put(key, key))
                .toCompletableFuture();
    }

    /// What was not sent has certainly not been written.
    @Test
    void aWriteThatWasNeverSentIsRefusedWhenTheClientCloses() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CapstanClient client =
                    CapstanClient.builder().contact("127.0.0.1:" + silent.getLocalPort()).build();
            CompletableFuture<FinishedRequest> result = submit(client, 1);
            client.close();
            assertThat(result.join().outcome()).isInstanceOf(Refusal.class);
        }
    }
}
