package io.capstan.client.net.security;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.transaction.TransactionId;

/// Creates transaction ids that show which session they belong to.
///
/// Conflicts and lists reveal ids to other users, who must not commit or abort with them. So the
/// nonce is a hash of the session and the start, plus a small number. Any node can check that
/// without state, and finding another session that fits one id takes 2^54 tries.
public final class SessionTransactionIds {
    /// Further transactions start in the next millisecond.
    private static final int MAX_PER_MILLISECOND = 1024;

    private final ClientId session;
    private long lastNumber;

    public SessionTransactionIds(ClientId session) {
        this.session = session;
    }

    /// A new id, even if the clock stands still or goes back.
    public synchronized TransactionId next(long nowMillis) {
        lastNumber = Math.max(lastNumber + 1, nowMillis * MAX_PER_MILLISECOND);
        long startMillis = lastNumber / MAX_PER_MILLISECOND;
        return new TransactionId(
                startMillis, firstNonce(session, startMillis) + lastNumber % MAX_PER_MILLISECOND);
    }

    public static boolean belongsTo(ClientId session, TransactionId id) {
        long offset = id.nonce() - firstNonce(session, id.startMillis());
        return offset >= 0 && offset < MAX_PER_MILLISECOND;
    }

    private static long firstNonce(ClientId session, long startMillis) {
        return SessionSecret.hash(Bytes.ofLong(session.value()).concat(Bytes.ofLong(startMillis)))
                .longAt(0);
    }
}
