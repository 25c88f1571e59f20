package io.capstan.server.port.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopsTest {
    @ParameterizedTest
    @CsvSource({"1, 8", "2, 2", "3, 0"})
    @Timeout(60)
    void theHostsLoopServesSessionsOnlyIfThereAreFewLoops(int number, int sessionsAtHost)
            throws IOException, InterruptedException {
        try (var transport = new Transport();
                EventLoops loops = transport.loops("n1", number)) {
            var accepted = new LinkedBlockingQueue<Channel>();
            Channel port =
                    loops.listeningSocketOnSessionLoops(16, accepted::add)
                            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "");
            int atHost = 0;
            for (int i = 0; i < 8; i++)
                try (var client = new Socket()) {
                    client.connect(port.localAddress());
                    if (accepted.take().eventLoop().equals(loops.hostLoop())) atHost++;
                }
            assertThat(atHost).isEqualTo(sessionsAtHost);
        }
    }
}
