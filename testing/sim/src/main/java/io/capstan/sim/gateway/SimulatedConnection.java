package io.capstan.sim.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import io.capstan.serving.session.LoginStep;
import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The gateway's side of a [TcpClient]. It has no pool: such gateways use [GatewayLoop#offload].
final class SimulatedConnection implements ClientConnection {
    private final Link link;
    private final TcpClient client;
    private @Nullable GatewaySession session;
    private Bytes input = Bytes.EMPTY;
    private Runnable cancelDeadline = () -> {};
    private boolean isOverdue;
    private boolean hasClientLeft;

    SimulatedConnection(Link link, TcpClient client) {
        this.link = link;
        this.client = client;
        link.whenWritable = this::advance;
        link.whenBrokenAtGateway =
                () -> {
                    hasClientLeft = true;
                    advance();
                };
    }

    void start(GatewaySession opened) {
        session = opened;
    }

    void received(Bytes bytes) {
        input = input.concat(bytes);
        advance();
    }

    private void advance() {
        if (session != null) session.advance();
    }

    @Override
    public boolean offersTls() {
        return false;
    }

    @Override
    public void startTls() {
        throw new IllegalStateException("a simulated node has no TLS");
    }

    @Override
    public LoginStep authenticate(String claimedName) {
        return new LoginStep.Accepted(new User(claimedName));
    }

    @Override
    public Bytes read() {
        if (hasClientLeft) throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
        Bytes taken = input;
        input = Bytes.EMPTY;
        return taken;
    }

    @Override
    public Bytes awaitRead(long timeoutMillis) {
        throw new IllegalStateException("the event loop must not wait");
    }

    @Override
    public void write(Bytes messages) {
        link.toClient(messages.length(), () -> client.received(messages));
    }

    @Override
    public boolean isWritable() {
        return link.isWritable();
    }

    @Override
    public boolean reserve(int bytes) {
        return true;
    }

    @Override
    public void release(int bytes) {}

    @Override
    public void setDeadline(long timeoutMillis) {
        isOverdue = false;
        cancelDeadline.run();
        if (timeoutMillis == NO_DEADLINE) return;
        cancelDeadline =
                link.loop.schedule(
                        Duration.ofMillis(timeoutMillis),
                        () -> {
                            isOverdue = true;
                            advance();
                        });
    }

    @Override
    public boolean isOverdue() {
        return isOverdue;
    }

    @Override
    public void wake() {
        link.loop.execute(this::advance);
    }

    @Override
    public boolean isPoolFull() {
        return false;
    }

    @Override
    public PooledWork runInPool(Priority priority, Consumer<PooledWork> work) {
        throw new IllegalStateException(
                "a simulated connection has no pool; use GatewayLoop.offload");
    }

    @Override
    public boolean isCancelled() {
        return hasClientLeft;
    }

    @Override
    public void clearCancellation() {}

    @Override
    public ConnectionEnded.@Nullable Reason endReason() {
        return hasClientLeft ? ConnectionEnded.Reason.CLOSED : null;
    }

    @Override
    public void setTrace(TraceContext trace) {}

    @Override
    public void reportDefect(Throwable defect) {
        link.loop.reportDefect(defect);
    }

    @Override
    public void close() {
        session = null;
        link.toClient(0, link::cut);
    }
}
