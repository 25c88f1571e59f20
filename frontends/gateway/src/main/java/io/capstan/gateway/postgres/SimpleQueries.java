package io.capstan.gateway.postgres;

import io.capstan.gateway.session.ClientConnection;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlSession;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Handles the Query message: runs all statements of a text, and sends their rows as text.
final class SimpleQueries {
    private final ClientConnection connection;
    private final SqlSession session;
    private final Portals portals;
    private final MessageWriter out;

    SimpleQueries(
            ClientConnection connection, SqlSession session, Portals portals, MessageWriter out) {
        this.connection = connection;
        this.session = session;
        this.portals = portals;
        this.out = out;
    }

    void query(MessageBody body) {
        String text = body.text();
        body.expectEnd();
        TraceComment.find(text).ifPresent(connection::setTrace);
        List<ParsedStatement> statements = session.parse(text);
        if (statements.isEmpty()) {
            session.sync();
            out.emptyQueryResponse();
        }
        for (int i = 0; i < statements.size(); i++) {
            boolean last = i == statements.size() - 1;
            String tag = run(statements.get(i).prepareOnce(), last);
            // Clients take the last CommandComplete for success, so the commit must precede it.
            if (last) session.sync();
            out.commandComplete(tag);
            portals.commandCompleted(tag, session.transactionStatus());
        }
    }

    private String run(PreparedStatement statement, boolean last) {
        Portal portal = statement.bind(new Object[0]);
        try {
            if (last) portal.markLastBeforeSync();
            @Nullable Object[] row = portal.next();
            Optional<List<ResultColumn>> columns = statement.columns();
            if (columns.isPresent()) out.rowDescription(columns.get(), FormatCodes.TEXT);
            for (; row != null; row = portal.next())
                out.dataRow(row, columns.orElseThrow(), FormatCodes.TEXT, session.typeContext());
            return portal.commandTag();
        } finally {
            portal.close();
        }
    }
}
