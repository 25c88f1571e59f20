package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClusterId;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.SessionTokenCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Base64;
import java.util.zip.CRC32C;

/// A session token as text that can be printed, stored and sent, together with its cluster.
/// Base64url without padding of
///
/// | bytes | content |
/// | --- | --- |
/// | 1 | version, [#VERSION] |
/// | 8 | cluster |
/// | rest | the token, as [SessionTokenCodec] writes it |
/// | 4 | CRC32C of everything before |
///
/// Each token has exactly one text, and every other text is refused. The checksum detects accidents
/// and is no signature: a forged token that passes can slow down the forger's own reads, and nobody
/// else's.
public final class SessionTokenText {
    static final int VERSION = 1;

    /// The longest text that is read. No token with [SessionToken#MAX_POSITIONS] positions,
    /// [SessionToken#MAX_WRITERS] origins and a full causal past needs more.
    static final int MAX_CHARS = 24_576;

    private static final int CHECKSUM_BYTES = 4;
    private static final int HEAD_BYTES = 9;

    /// A token and its cluster.
    public record ClusterToken(ClusterId cluster, SessionToken token) {}

    private SessionTokenText() {}

    /// The one text of this token.
    public static String print(ClusterToken token) {
        WireWriter out = new WireWriter();
        out.u8(VERSION).i64(token.cluster().value());
        SessionTokenCodec.INSTANCE.write(token.token(), out);
        Bytes body = out.bytes();
        WireWriter whole = new WireWriter().raw(body).i32(checksum(body));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(whole.bytes().toArray());
    }

    /// Reads what [#print] wrote.
    public static ParseResult<ClusterToken> parse(String text) {
        String stripped = text.strip();
        if (stripped.length() > MAX_CHARS) return invalid("is too long");
        try {
            Bytes whole = Bytes.wrap(Base64.getUrlDecoder().decode(stripped));
            int end = whole.length() - CHECKSUM_BYTES;
            if (end < HEAD_BYTES) return invalid("is incomplete");
            if (whole.at(0) != VERSION)
                return invalid("has another version; this client reads version " + VERSION);
            if (whole.intAt(end) != checksum(whole.slice(0, end))) return invalid("is damaged");
            ClusterToken token = body(whole.slice(0, end));
            return print(token).equals(stripped)
                    ? new ParseResult.Value<>(token)
                    : invalid("is not in the canonical form");
        } catch (IllegalArgumentException | MalformedDataException e) {
            return invalid("is malformed");
        }
    }

    private static ClusterToken body(Bytes body) {
        WireReader in = new WireReader(body.slice(1, body.length()));
        ClusterId cluster = new ClusterId(in.i64());
        SessionToken token = SessionTokenCodec.INSTANCE.read(in);
        in.requireEnd();
        return new ClusterToken(cluster, token);
    }

    private static int checksum(Bytes body) {
        CRC32C crc = new CRC32C();
        body.addTo(crc);
        return (int) crc.getValue();
    }

    private static ParseResult<ClusterToken> invalid(String what) {
        return new ParseResult.Invalid<>(
                "the session token " + what + "; use the complete text from exportSession()");
    }
}
