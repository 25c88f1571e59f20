package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.LoginStep;
import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import io.capstan.serving.session.User;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client that sends given bytes in pieces and then leaves. It records what the session does.
/// Work for the pool runs at once.
final class RecordedConnection implements ClientConnection {
    private static final PooledWork DONE =
            new PooledWork() {
                @Override
                public boolean isDone() {
                    return true;
                }

                @Override
                public boolean withdraw() {
                    return false;
                }

                @Override
                public boolean isPreempted() {
                    return false;
                }
            };

    final List<Throwable> defects = new ArrayList<>();
    final List<TraceContext> traces = new ArrayList<>();
    int creditBytes = 100_000;
    int poolSteps;
    long millisPerPiece;
    boolean isOnLoop = true;
    boolean isClosed;
    private final ByteBuffer input;
    private final WireWriter output = new WireWriter();
    private final int pieceBytes;
    private boolean isPausing;
    private long millisLeft = Long.MAX_VALUE;

    RecordedConnection(Bytes input, int pieceBytes) {
        this.pieceBytes = pieceBytes;
        this.input = input.asBuffer();
    }

    /// The types of the messages received, each error with its code.
    String answers() {
        StringJoiner answers = new StringJoiner(" ");
        Bytes all = output.bytes();
        for (int at = 0; at < all.length(); at += 1 + all.intAt(at + 1)) {
            String body = all.slice(at + 5, at + 1 + all.intAt(at + 1)).utf8();
            answers.add(
                    all.at(at) == 'E'
                            ? body.split("\0", -1)[2].substring(1)
                            : Character.toString(all.at(at)));
        }
        return answers.toString();
    }

    @Override
    public boolean offersTls() {
        return false;
    }

    @Override
    public void startTls() {
        throw new AssertionError("TLS was not offered");
    }

    @Override
    public LoginStep authenticate(String claimedName) {
        return claimedName.equals("ann")
                ? new LoginStep.Accepted(new User(claimedName))
                : new LoginStep.Refused("unknown user");
    }

    @Override
    public Bytes read() {
        if (!input.hasRemaining()) throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
        isPausing = !isPausing;
        if (isPausing) return Bytes.EMPTY;
        byte[] piece = new byte[Math.min(pieceBytes, input.remaining())];
        input.get(piece);
        millisLeft -= millisPerPiece;
        return Bytes.wrap(piece);
    }

    @Override
    public Bytes awaitRead(long timeoutMillis) {
        throw new AssertionError("only COPY waits for input");
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public boolean isOverdue() {
        return millisLeft < 0;
    }

    @Override
    public void wake() {}

    @Override
    public boolean isPoolFull() {
        return false;
    }

    @Override
    public PooledWork runInPool(Priority priority, Consumer<PooledWork> work) {
        poolSteps++;
        isOnLoop = false;
        work.accept(DONE);
        isOnLoop = true;
        return DONE;
    }

    @Override
    public ConnectionEnded.@Nullable Reason endReason() {
        return null;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Override
    public void write(Bytes bytes) {
        output.raw(bytes);
    }

    @Override
    public boolean reserve(int bytes) {
        if (bytes > creditBytes) return false;
        creditBytes -= bytes;
        return true;
    }

    @Override
    public void release(int bytes) {
        creditBytes += bytes;
    }

    @Override
    public void setDeadline(long timeoutMillis) {
        millisLeft = timeoutMillis == NO_DEADLINE ? Long.MAX_VALUE : timeoutMillis;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void clearCancellation() {}

    @Override
    public void setTrace(TraceContext trace) {
        traces.add(trace);
    }

    @Override
    public void reportDefect(Throwable defect) {
        defects.add(defect);
    }
}
