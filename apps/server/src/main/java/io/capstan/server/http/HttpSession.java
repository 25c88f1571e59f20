package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import org.jspecify.annotations.Nullable;

/// One connection to a gateway that speaks HTTP. Its first bytes decide between HTTP/2 and
/// HTTP/1.1, with and without TLS.
public final class HttpSession implements GatewaySession {
    /// The head of a request must be complete this long after it has begun.
    static final long HEAD_TIMEOUT_MILLIS = 30_000;

    static final int MAX_HEADER_BYTES = 32 << 10;

    private static final Bytes PREFACE = Bytes.utf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

    private final HttpContext context;
    private final ClientConnection connection;
    private Bytes first = Bytes.EMPTY;
    private @Nullable GatewaySession chosen;

    public HttpSession(HttpContext context) {
        this.context = context;
        connection = context.connection();
        connection.setDeadline(HEAD_TIMEOUT_MILLIS);
    }

    @Override
    public void advance() {
        if (chosen == null) choose();
        if (chosen != null) chosen.advance();
    }

    private void choose() {
        try {
            first = first.concat(connection.read());
        } catch (ConnectionEnded _) {
            connection.close();
            return;
        }
        if (first.startsWith(PREFACE))
            chosen = new Http2Session(context, first.slice(PREFACE.length(), first.length()));
        else if (!PREFACE.startsWith(first)) chosen = new Http1Session(context, first);
        else if (connection.isOverdue())
            context.refuse(RefusalReason.SILENT, "the client sent no request");
    }
}
