package io.capstan.zookeeper.session;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.keys.Digests;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.session.ClientConnection;
import io.capstan.zookeeper.call.Answer;
import io.capstan.zookeeper.call.Batch;
import io.capstan.zookeeper.call.Caller;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.call.Identity;
import io.capstan.zookeeper.call.Step;
import io.capstan.zookeeper.call.StepResult;
import io.capstan.zookeeper.wire.Records;
import java.util.List;
import java.util.Objects;
import org.apache.zookeeper.proto.ConnectRequest;

/// A connection's hold on its session, which it renews while the client sends something.
///
/// A client trusts its session for two thirds of its timeout after the last frame that it has got.
/// So a frame may leave only while the session surely lives that long. With a timeout of 12 s:
///
/// | after the last renewal was sent | |
/// | --- | --- |
/// | 2 s | the slack is over, and the client's next frame causes a renewal |
/// | 4 s | answers wait for a renewal |
/// | 6 s | events wait too. By then an idle client has sent a ping. |
/// | 12 s | the connection closes if a renewal is unanswered |
/// | 14 s | the session may expire, and the connection closes |
final class Lease {
    static final int MIN_TIMEOUT_MILLIS = 4_000;
    static final int MAX_TIMEOUT_MILLIS = 300_000;
    private static final int MAX_SLACK_MILLIS = 2_000;

    final long session;
    final Bytes password;
    final int timeoutMillis;
    final boolean isNew;

    private final TreeTable table;
    private final GatewayLoop loop;
    private final ClientConnection connection;
    private final Login login;
    private final int slackMillis;
    private long connectionNumber;
    private long renewedNanos;
    private boolean isHeld;
    private boolean isRenewing;
    private boolean isLost;

    Lease(
            TreeTable table,
            GatewayLoop loop,
            ClientConnection connection,
            Login login,
            ConnectRequest request) {
        this.login = login;
        this.table = table;
        this.loop = loop;
        this.connection = connection;
        isNew = request.getSessionId() == 0;
        session = isNew ? (loop.randomLong() >>> 1) | 1 : request.getSessionId();
        password =
                isNew
                        ? Bytes.ofLong(loop.randomLong()).concat(Bytes.ofLong(loop.randomLong()))
                        : Objects.requireNonNullElse(
                                Records.data(request.getPasswd()), Bytes.EMPTY);
        timeoutMillis = Math.clamp(request.getTimeOut(), MIN_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        slackMillis = Math.min(timeoutMillis / 6, MAX_SLACK_MILLIS);
    }

    /// Opens or resumes the session. A wrong password causes no write.
    Promise<Answer> acquire() {
        if (isNew) return table.ensure().then(_ -> connect());
        return table.exists()
                .then(exists ->
                        exists
                                ? table.ensure().then(_ -> run(Batch.Mode.QUERY))
                                : Promise.of(Answer.refused(0, Code.SESSION_EXPIRED)))
                .then(checked ->
                        checked.code() == Code.OK
                                ? resume(checked.results().getFirst())
                                : Promise.of(checked));
    }

    /// `OK` if a new session could begin now. It stores nothing.
    Promise<Code> check() {
        return table.exists()
                .then(exists ->
                        exists
                                ? table.ensure().then(_ -> run(Batch.Mode.QUERY)).map(Answer::code)
                                : Promise.of(Code.OK));
    }

    private Promise<Answer> resume(StepResult checked) {
        login.resumeFor(Objects.requireNonNull(checked.data()));
        return login.mayHaveSession()
                ? connect()
                : Promise.of(Answer.refused(0, Code.SESSION_EXPIRED));
    }

    private Promise<Answer> run(Batch.Mode mode) {
        return table.run(
                mode,
                Caller.INTERNAL,
                new Step.Connect(
                        session,
                        Digests.sha256(password),
                        login.asOwner(),
                        timeoutMillis + slackMillis,
                        isNew));
    }

    private Promise<Answer> connect() {
        long sentNanos = loop.monotonicNanos();
        return run(isNew ? Batch.Mode.FREEING : Batch.Mode.RENEWAL)
                .map(answer -> {
                    if (answer.code() != Code.OK) return answer;
                    connectionNumber = answer.results().getFirst().number();
                    isHeld = true;
                    renewedAt(sentNanos);
                    return answer;
                });
    }

    private void renewedAt(long nanos) {
        renewedNanos = nanos;
        if (!isLost) connection.setDeadline(Math.max(1, remainingMillis()));
    }

    /// How long the session surely lives.
    private long remainingMillis() {
        return (long) timeoutMillis
                + slackMillis
                - (loop.monotonicNanos() - renewedNanos) / 1_000_000;
    }

    /// Whether it was acquired. A client that has yet to log in has no stored session.
    boolean isHeld() {
        return isHeld;
    }

    boolean isLost() {
        return isLost;
    }

    void release() {
        isLost = true;
    }

    Caller caller(List<Identity> identities, boolean isSuperuser) {
        return new Caller(session, connectionNumber, identities, isSuperuser);
    }

    private boolean isYoungerThan(long millis) {
        return !isHeld || loop.monotonicNanos() - renewedNanos < 1_000_000 * millis;
    }

    /// The client has sent a frame, or waits for one.
    void use() {
        if (isRenewing || isLost || isYoungerThan(slackMillis)) return;
        isRenewing = true;
        // Some clients give up their locks only when the connection closes.
        long patienceMillis = remainingMillis() - timeoutMillis / 6;
        if (patienceMillis > 0) connection.setDeadline(patienceMillis);
        long sentNanos = loop.monotonicNanos();
        table.run(Batch.Mode.RENEWAL, caller(List.of(), false), new Step.Renew())
                .map(answer -> answer.code() == Code.OK)
                .recover(RequestFailure.class, _ -> Promise.of(false))
                .whenDone(isRenewed -> {
                    isRenewing = false;
                    isLost |= !isRenewed;
                    if (isRenewed) renewedAt(sentNanos);
                    connection.wake();
                });
    }

    /// If not, the connection is woken after a renewal.
    boolean allowsAnswer() {
        if (isYoungerThan(slackMillis + timeoutMillis / 6)) return true;
        use();
        return false;
    }

    boolean allowsEvents() {
        return isYoungerThan(slackMillis + timeoutMillis / 3);
    }
}
