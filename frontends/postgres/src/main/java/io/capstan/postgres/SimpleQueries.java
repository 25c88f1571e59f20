package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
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

    /// What [#offer] has prepared for [#query].
    private @Nullable PreparedStatement offered;

    private @Nullable Portal offeredPortal;

    SimpleQueries(
            ClientConnection connection, SqlSession session, Portals portals, MessageWriter out) {
        this.connection = connection;
        this.session = session;
        this.portals = portals;
        this.out = out;
    }

    /// Offers the query to the engine. False if it is not one short statement.
    boolean offer(String text, PendingOffer offer) {
        offered = session.prepareShortUnnamed(traced(text), null);
        if (offered == null || !offered.isShort()) return false;
        Portal portal = bind(offered, true);
        offeredPortal = portal;
        offer.make(portal::offer);
        return true;
    }

    void abandon() {
        if (offeredPortal != null) offeredPortal.close();
        offeredPortal = null;
        offered = null;
    }

    void query(String text) {
        PreparedStatement statement = offered;
        if (statement == null) {
            runAll(traced(text));
            return;
        }
        Portal portal = offeredPortal;
        offered = null;
        offeredPortal = null;
        run(statement, portal == null ? bind(statement, true) : portal, true);
    }

    private String traced(String text) {
        TraceComment.find(text).ifPresent(connection::setTrace);
        return text;
    }

    private void runAll(String text) {
        List<ParsedStatement> statements = session.parse(text);
        if (statements.isEmpty()) {
            session.sync();
            out.emptyQueryResponse();
        }
        for (int i = 0; i < statements.size(); i++) {
            boolean last = i == statements.size() - 1;
            PreparedStatement statement = statements.get(i).prepareOnce();
            run(statement, bind(statement, last), last);
        }
    }

    private static Portal bind(PreparedStatement statement, boolean last) {
        Portal portal = statement.bind(new Object[0]);
        if (last) portal.markLastBeforeSync();
        return portal;
    }

    private void run(PreparedStatement statement, Portal portal, boolean last) {
        String tag = sendRows(statement, portal);
        // Clients take the last CommandComplete for success, so the commit must precede it.
        if (last) session.sync();
        out.commandComplete(tag);
        portals.commandCompleted(tag, session.transactionStatus());
    }

    private String sendRows(PreparedStatement statement, Portal portal) {
        try {
            @Nullable Object[] row = portal.next();
            Optional<List<ResultColumn>> columns = statement.columns();
            FormatCodes formats = FormatCodes.preferredBy(statement);
            if (columns.isPresent()) out.rowDescription(columns.get(), formats);
            for (; row != null; row = portal.next())
                out.dataRow(row, columns.orElseThrow(), formats, session.typeContext());
            return portal.commandTag();
        } finally {
            portal.close();
        }
    }
}
