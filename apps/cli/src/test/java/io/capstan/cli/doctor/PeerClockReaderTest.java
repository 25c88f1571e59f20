package io.capstan.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.capstan.cli.status.AdminClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class PeerClockReaderTest {
    @Test
    void aSlowResponseAtTheChangeOfASecondDoesNotBlurTheReading()
            throws IOException, InterruptedException {
        HttpServer node =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger requests = new AtomicInteger();
        node.createContext(
                "/",
                exchange -> {
                    if (requests.incrementAndGet() == 2)
                        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        node.start();
        try {
            var reading =
                    new PeerClockReader(new AdminClient())
                            .read("127.0.0.1:" + node.getAddress().getPort());
            assertThat(reading.orElseThrow().error()).isLessThan(Duration.ofMillis(500));
        } finally {
            node.stop(0);
        }
    }
}
