package io.capstan.gateway.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.WireWriter;
import io.capstan.gateway.session.ClientConnection;
import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.gateway.session.LoginStep;
import io.capstan.gateway.session.User;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// A client that sends given bytes one at a time and then leaves. It records what the session does.
final class RecordedConnection implements ClientConnection {
    final List<Throwable> defects = new ArrayList<>();
    final List<TraceContext> traces = new ArrayList<>();
    int creditBytes = 100_000;
    private final ByteBuffer input;
    private final WireWriter output = new WireWriter();

    RecordedConnection(Bytes input) {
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
    public int read(byte[] into, int offset, int length) {
        if (!input.hasRemaining()) throw new ConnectionEnded(ConnectionEnded.Reason.CLOSED);
        into[offset] = input.get();
        return 1;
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
    public void setReadDeadline(long timeoutMillis) {}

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
