package io.capstan.sqlstore;

import io.capstan.client.SessionTokenText;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.shard.Position;
import java.time.Duration;

/// The session tokens of SQL connections, in the text of the Java client.
///
/// A token has no signature. So it never joins the node's session, and its time is waited for, not
/// adopted.
record ConnectionTokens(CapstanClient client) {
    /// A token that is further ahead of this node is refused.
    private static final long MAX_AHEAD_MILLIS = 2_000;

    /// Far more than a log takes.
    private static final long MAX_ENTRIES_PER_MILLI = 1_000;

    String print(SessionToken carried) {
        SessionTokenText.ClusterToken own = ofNode();
        return SessionTokenText.print(
                new SessionTokenText.ClusterToken(own.cluster(), carried.merge(own.token())));
    }

    ParseResult<SessionToken> parse(String text) {
        return switch (SessionTokenText.parse(text)) {
            case ParseResult.Invalid<SessionTokenText.ClusterToken>(String why) ->
                    new ParseResult.Invalid<>(
                            why.replace("exportSession()", "SHOW capstan.session_token"));
            case ParseResult.Value<SessionTokenText.ClusterToken>(var token) -> check(token);
        };
    }

    private ParseResult<SessionToken> check(SessionTokenText.ClusterToken given) {
        SessionTokenText.ClusterToken own = ofNode();
        if (!given.cluster().equals(own.cluster()))
            return new ParseResult.Invalid<>(
                    "the session token belongs to cluster "
                            + given.cluster()
                            + ", and this is "
                            + own.cluster());
        SessionToken token = given.token();
        for (var each : token.positions().entrySet()) {
            ReadPosition known = own.token().positions().get(each.getKey());
            if (known != null && contradicts(each.getValue(), known))
                return new ParseResult.Invalid<>(
                        "the session token names a state that shard "
                                + each.getKey()
                                + " does not have; it is forged, or its writes are lost");
        }
        long aheadMillis = token.latestTime().millis() - client.runtime().wallMillis();
        if (aheadMillis < 0 || !token.latestTime().isAfter(own.token().seen()))
            return new ParseResult.Value<>(token);
        if (aheadMillis > MAX_AHEAD_MILLIS)
            return new ParseResult.Invalid<>(
                    "the session token is "
                            + aheadMillis
                            + " ms ahead of this node's clock; it is forged, or a clock is wrong");
        client.runtime().sleep(Duration.ofMillis(aheadMillis + 1));
        return new ParseResult.Value<>(token);
    }

    /// Whether it claims more entries than the shard can have added since the position that is
    /// known.
    private static boolean contradicts(ReadPosition claimed, ReadPosition known) {
        if (!(BoundsVersion.unmark(known).position() instanceof Position.LogIndex(long index)))
            return false;
        long millis =
                Math.max(0, claimed.time().millis() - known.time().millis()) + MAX_AHEAD_MILLIS;
        return BoundsVersion.unmark(claimed).position() instanceof Position.LogIndex(long its)
                && (its - index) / MAX_ENTRIES_PER_MILLI > millis;
    }

    private SessionTokenText.ClusterToken ofNode() {
        return decode(client.exportSession());
    }

    static SessionTokenText.ClusterToken decode(String valid) {
        return ((ParseResult.Value<SessionTokenText.ClusterToken>) SessionTokenText.parse(valid))
                .value();
    }
}
