package io.capstan.client.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection on which no byte arrives for a while after a write. An idle one stays open,
/// and so does one whose upload is still getting on.
final class SilenceLimit extends ChannelDuplexHandler {
    /// Counting checks keeps the clock off the path of requests, and forgives a pause of the
    /// client.
    private static final int CHECKS = 6;

    private final Duration limit;
    private @Nullable Future<?> nextCheck;
    private boolean awaitsAnswer;
    private int silentChecks;

    /// The first unsent message at the last check, and how much of it was sent.
    private int unsentIdentity;

    private long sentBytes;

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
        boolean uploads = backlogHasMoved(context.channel().unsafe().outboundBuffer());
        if (!awaitsAnswer) return;
        if (uploads) silentChecks = 0;
        if (++silentChecks < CHECKS) {
            scheduleCheck(context);
        } else {
            var unused = context.close();
        }
    }

    /// A socket without a backlog takes bytes even if its peer is gone, so that proves nothing.
    private boolean backlogHasMoved(@Nullable ChannelOutboundBuffer backlog) {
        if (backlog == null) return false;
        int identity = System.identityHashCode(backlog.current());
        boolean hasMoved =
                unsentIdentity != 0
                        && (identity != unsentIdentity || backlog.currentProgress() != sentBytes);
        unsentIdentity = identity;
        sentBytes = backlog.currentProgress();
        return hasMoved;
    }
}
