package io.capstan.client.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection on which no byte arrives for a while after a write. An idle one stays open.
final class SilenceLimit extends ChannelDuplexHandler {
    /// Counting checks keeps the clock off the path of requests, and forgives a pause of the
    /// client.
    private static final int CHECKS = 6;

    private final Duration limit;
    private @Nullable Future<?> nextCheck;
    private boolean awaitsAnswer;
    private int silentChecks;

    SilenceLimit(Duration limit) {
        this.limit = limit;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        awaitsAnswer = true;
        if (nextCheck == null) scheduleCheck(context);
        context.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        awaitsAnswer = false;
        silentChecks = 0;
        context.fireChannelRead(bytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (nextCheck != null) nextCheck.cancel(false);
        context.fireChannelInactive();
    }

    private void scheduleCheck(ChannelHandlerContext context) {
        nextCheck =
                context.executor()
                        .schedule(
                                () -> check(context),
                                limit.toNanos() / CHECKS,
                                TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        nextCheck = null;
        if (!awaitsAnswer) return;
        if (++silentChecks < CHECKS) {
            scheduleCheck(context);
        } else {
            var unused = context.close();
        }
    }
}
