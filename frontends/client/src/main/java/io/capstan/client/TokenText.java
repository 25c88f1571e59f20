package io.capstan.client;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Parsed;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClusterId;

/// The name that [SessionTokenText] had at first; programs that use it go on working.
///
/// @deprecated use [SessionTokenText]
@Deprecated
public final class TokenText {
    /// [SessionTokenText.ClusterToken].
    public record Carried(ClusterId cluster, SessionToken token) {}

    private TokenText() {}

    public static String print(Carried carried) {
        return SessionTokenText.print(
                new SessionTokenText.ClusterToken(carried.cluster(), carried.token()));
    }

    public static Parsed<Carried> parse(String text) {
        return switch (SessionTokenText.parse(text)) {
            case ParseResult.Value<SessionTokenText.ClusterToken>(var token) ->
                    new ParseResult.Value<>(new Carried(token.cluster(), token.token()));
            case ParseResult.Invalid<SessionTokenText.ClusterToken>(String message) ->
                    new ParseResult.Invalid<>(message);
        };
    }
}
