package io.capstan.zookeeper.session;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.ZooKeeperDescription;
import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.FrameReader;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.wire.OpCode;
import io.capstan.zookeeper.wire.Records;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/// One connection: its first frame, its credentials and its pings. The [Pipeline] has all other
/// calls.
///
/// Whatever goes wrong closes it. The client then resumes its session, here or at another node.
final class ZooKeeperSession implements GatewaySession {
    /// A client that has no stored session by then is disconnected.
    private static final long LOGIN_MILLIS = 60_000;

    private static final String NO_GRANT = "its user has no grant on " + ZooKeeperDescription.TABLE;

    private static final int PING_XID = -2;
    private static final int PASSWORD_BYTES = 16;

    private record Connected(Lease lease, Pipeline pipeline) {}

    private final ZooKeeperNode shared;
    private final ClientConnection connection;
    private final FrameReader frames;
    private final Login login;
    private @Nullable Connected connected;

    /// The answer to the first frame or to credentials. It precedes all other frames, and waits for
    /// the lease as they do.
    private @Nullable Bytes loginAnswer;

    private long unansweredPings;
    private long lastPingNanos;
    private boolean isWaiting;
    private boolean isUnreadable;
    private boolean isEnding;
    private boolean isAdvancing;
    private boolean isClosed;

    ZooKeeperSession(ZooKeeperNode shared, ClientConnection connection, RemoteClient client) {
        this.shared = shared;
        this.connection = connection;
        frames = new FrameReader(connection, shared.largeFrames, "raise zookeeper.max_request");
        lastPingNanos = shared.node.loop().monotonicNanos();
        login = new Login(shared, client);
        connection.setDeadline(LOGIN_MILLIS);
    }

    @Override
    public void advance() {
        if (isClosed || isAdvancing) return;
        isAdvancing = true;
        try {
            answer();
            read();
            answer();
            if (connected != null && !mustClose()) connected.pipeline.submit();
        } catch (MalformedDataException malformed) {
            end(String.valueOf(malformed.getMessage()));
        } catch (RuntimeException defect) {
            connection.reportDefect(defect);
            isEnding = true;
        }
        isAdvancing = false;
        if (mustClose()
                || (isUnreadable
                        && !isWaiting
                        && (connected == null || connected.pipeline.isEmpty()))) close();
    }

    private void end(String why) {
        shared.logClose(why);
        isEnding = true;
    }

    private boolean mustClose() {
        return isEnding
                || connection.endReason() != null
                || connection.isOverdue()
                || (connected != null
                        && (connected.pipeline.isOver()
                                || (connected.lease.isLost() && !isUnreadable)));
    }

    void close() {
        if (isClosed) return;
        isClosed = true;
        shared.largeFrames.leave(connection);
        if (connected != null) {
            if (connection.isOverdue()) shared.logClose(connected.lease.whyOverdue());
            connected.lease.release();
            connected.pipeline.close();
            shared.sessions.remove(connected.lease.session, this);
        }
        connection.close();
    }

    private void answer() {
        if (connected == null || mustClose()) return;
        if (loginAnswer != null) {
            if (!connected.lease.allowsAnswer()) return;
            connection.write(loginAnswer);
            loginAnswer = null;
        }
        if ((!connected.pipeline.hasRoom() || frames.awaitsMemory()) && !isUnreadable)
            assumePing(connected.lease);
        for (;
                unansweredPings > 0 && connection.isWritable() && connected.lease.allowsAnswer();
                unansweredPings--) reply(PING_XID, connected.pipeline.answeredZxid(), Code.OK);
        connected.pipeline.answer();
    }

    /// While calls wait, as for memory or under a rate limit, the client's pings wait unread behind
    /// them.
    private void assumePing(Lease lease) {
        long now = shared.node.loop().monotonicNanos();
        if (now - lastPingNanos < 1_000_000L * lease.timeoutMillis / 6) return;
        lastPingNanos = now;
        unansweredPings = Math.max(1, unansweredPings);
    }

    private void reply(int xid, long zxid, Code code) {
        connection.write(Records.frame(new ReplyHeader(xid, zxid, code.number), List.of()));
    }

    private void read() {
        try {
            while (!isWaiting
                    && !isUnreadable
                    && loginAnswer == null
                    && !mustClose()
                    && (connected == null
                            || (connected.pipeline.hasRoom()
                                    && (connected.lease.isHeld() || connection.isWritable())))) {
                Optional<String> word = connected == null ? frames.word() : Optional.empty();
                if (word.isPresent()) {
                    answerWord(word.get());
                    return;
                }
                Bytes frame =
                        frames.next(
                                connected == null || !connected.lease.isHeld()
                                        ? FrameReader.FREE_BYTES
                                        : shared.limits.requestBytes());
                if (frame == null) return;
                if (connected == null) connect(frame);
                else receive(frame, connected.lease, connected.pipeline);
            }
        } catch (ConnectionEnded _) {
            isUnreadable = true;
        }
    }

    /// Nothing is read meanwhile.
    private <T> void await(Promise<T> step, Consumer<T> then) {
        isWaiting = true;
        step.whenDone(
                result -> {
                    isWaiting = false;
                    if (!isClosed) then.accept(result);
                    advance();
                },
                why -> {
                    if (why instanceof RequestFailure failure) shared.logClose(failure);
                    else if (why instanceof NodeBusy)
                        shared.logClose("too many passwords wait to be checked");
                    else connection.reportDefect(why);
                    isEnding = true;
                    advance();
                });
    }

    private void answerWord(String word) {
        await(
                new FourLetterWords(shared, login).answer(word),
                text -> {
                    connection.write(Bytes.utf8(text));
                    isEnding = true;
                });
    }

    /// A client sends its password only after the answer. So a new session without a user is stored
    /// at its login.
    private void connect(Bytes frame) {
        // Old clients lack the last field.
        ConnectRequest request =
                new Records(frame.concat(Bytes.wrap(new byte[1]))).next(new ConnectRequest());
        boolean isOld = Records.frame(request, List.of()).length() > Integer.BYTES + frame.length();
        var lease = new Lease(shared, connection, login, request);
        var pipeline = new Pipeline(shared, connection, login, lease, this::advance);
        connected = new Connected(lease, pipeline);
        if (!requireGrant()) return;
        await(
                lease.isNew && login.user().isEmpty()
                        ? lease.check().map(this::admits)
                        : acquire(lease, pipeline),
                isAlive -> {
                    if (isAlive)
                        loginAnswer =
                                greeting(
                                        lease.timeoutMillis,
                                        lease.session,
                                        lease.password.toArray(),
                                        isOld);
                    else connection.write(greeting(0, 0, new byte[PASSWORD_BYTES], isOld));
                    isEnding = !isAlive;
                    connection.wake();
                });
    }

    private boolean requireGrant() {
        if (!login.mayHaveSession()) end(NO_GRANT);
        return !isEnding;
    }

    /// An old client expects no `readOnly`, which is the last byte.
    private static Bytes greeting(int timeoutMillis, long session, byte[] password, boolean isOld) {
        Bytes frame =
                Records.frame(
                        new ConnectResponse(0, timeoutMillis, session, password, false), List.of());
        if (!isOld) return frame;
        Bytes fields = frame.slice(Integer.BYTES, frame.length() - 1);
        return new WireWriter().i32(fields.length()).raw(fields).take();
    }

    /// Closes the connection if the client should try again.
    private boolean admits(Code code) {
        if (code == Code.RUNTIME_INCONSISTENCY)
            shared.logRefusal(
                    "the tree is an unfinished copy; let capstan migrate zookeeper finish, or run it again");
        if (code == Code.CONNECTION_LOSS)
            shared.logRefusal(
                    "after a restore or a recovery, new sessions wait until the timeouts of the earlier ones have passed");
        if (code != Code.OK && code != Code.SESSION_EXPIRED) close();
        return code == Code.OK && !isClosed;
    }

    /// False if the session has expired.
    private Promise<Boolean> acquire(Lease lease, Pipeline pipeline) {
        return lease.acquire()
                .map(answer -> {
                    if (!admits(answer.code())) return false;
                    pipeline.beginAt(answer.zxid());
                    ZooKeeperSession earlier = shared.sessions.put(lease.session, this);
                    if (earlier != null) earlier.close();
                    return true;
                });
    }

    private void receive(Bytes frame, Lease lease, Pipeline pipeline) {
        var in = new Records(frame);
        RequestHeader head = in.next(new RequestHeader());
        OpCode type = OpCode.of(head.getType());
        if (!requireGrant()) return;
        isUnreadable = type == OpCode.CLOSE_SESSION;
        if (!isUnreadable) lease.heard(type == OpCode.PING);
        if (type != OpCode.PING && type != OpCode.AUTH && login.user().isPresent()) {
            pipeline.add(head.getXid(), type, in, frame.length());
            return;
        }
        shared.largeFrames.release(connection, frame.length());
        if (type == OpCode.PING) unansweredPings++;
        else if (type == OpCode.AUTH)
            authenticate(head.getXid(), in.next(new AuthPacket()), lease, pipeline);
        else reply(head.getXid(), 0, Code.NO_AUTH);
    }

    private void authenticate(int xid, AuthPacket packet, Lease lease, Pipeline pipeline) {
        await(
                login.authenticate(packet)
                        .then(isAccepted ->
                                isAccepted
                                                && login.user().isPresent()
                                                && !lease.isHeld()
                                                && !isClosed
                                        ? acquire(lease, pipeline)
                                        : Promise.of(isAccepted)),
                isAccepted -> {
                    if (isAccepted)
                        loginAnswer =
                                Records.frame(new ReplyHeader(xid, 0, Code.OK.number), List.of());
                    else {
                        reply(xid, 0, Code.AUTH_FAILED);
                        end(
                                login.mayHaveSession()
                                        ? "its credentials have an unknown scheme, are too long or too many, or gave no session"
                                        : NO_GRANT);
                    }
                    connection.wake();
                });
    }

    int pendingCalls() {
        return connected == null ? 0 : connected.pipeline.pendingCalls();
    }
}
