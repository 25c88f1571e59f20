package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SilenceLimitTest {
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new SilenceLimit(Duration.ofSeconds(6)));

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
    }

    @Test
    void aConnectionThatNeverAnswersIsClosedHoweverOftenItIsAsked() {
        channel.freezeTime();
        for (int i = 0; i < 6; i++) {
            assertThat(channel.isOpen()).isTrue();
            channel.writeOutbound("request");
            pass(1);
        }
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anIdleConnectionStaysOpen() {
        channel.freezeTime();
        channel.writeOutbound("request");
        pass(5);
        channel.writeInbound("answer");
        pass(60);
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void anUploadMayTakeLongWhileItGetsOn() {
        var slow =
                new EmbeddedChannel(new SilenceLimit(Duration.ofSeconds(6))) {
                    @Override
                    protected void doWrite(ChannelOutboundBuffer backlog) {}
                };
        slow.freezeTime();
        var unused = slow.writeAndFlush("a large request");
        for (int second = 0; second < 30; second++) {
            if (second < 20) {
                assertThat(slow.isOpen()).isTrue();
                slow.unsafe().outboundBuffer().progress(1);
            }
            slow.advanceTimeBy(1, TimeUnit.SECONDS);
            slow.runPendingTasks();
        }
        assertThat(slow.isOpen()).isFalse();
    }
}
