package io.capstan.gateway.postgres;

import io.capstan.core.Bytes;
import io.capstan.gateway.session.ClientConnection;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles the messages that take a statement through its steps one by one: Parse, Bind, Describe,
/// Execute and Close. Where they name a portal, they also find a cursor that DECLARE has made.
final class ExtendedQueries {
    private final ClientConnection connection;
    private final SqlSession session;
    private final Statements statements;
    private final Portals portals;
    private final MessageWriter out;

    ExtendedQueries(
            ClientConnection connection, SqlSession session, Portals portals, MessageWriter out) {
        this.connection = connection;
        this.session = session;
        this.statements = new Statements(session);
        this.portals = portals;
        this.out = out;
    }

    void parse(MessageBody body) {
        String name = body.text();
        String text = body.text();
        List<Integer> oids = new ArrayList<>();
        for (int left = body.u16(); left > 0; left--) oids.add(body.i32());
        body.expectEnd();
        if (name.isEmpty()) statements.close(name);
        TraceComment.find(text).ifPresent(connection::setTrace);
        statements.add(name, prepare(text, oids), name.length() + text.length());
        out.parseComplete();
    }

    private PreparedStatement prepare(String text, List<Integer> oids) {
        List<ParsedStatement> parsed = session.parse(text);
        if (parsed.size() > 1)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        return parsed.isEmpty() ? EmptyStatement.INSTANCE : parsed.getFirst().prepare(oids);
    }

    void bind(MessageBody body) {
        String name = body.text();
        String statementName = body.text();
        PreparedStatement statement = statements.get(statementName);
        @Nullable Object[] parameters =
                readParameters(body, statementName, statement.parameterTypes());
        FormatCodes formats = FormatCodes.read(body);
        body.expectEnd();
        if (formats.isPerValue())
            statement
                    .columns()
                    .ifPresent(columns -> formats.checkCount(columns.size(), "result columns"));
        if (session.declaredCursor(name).isPresent()) throw Portals.duplicate(name);
        portals.makeRoom(name, body.length());
        portals.add(
                name,
                new OpenPortal(
                        name, statement, statement.bind(parameters), formats, body.length()));
        out.bindComplete();
    }

    private @Nullable Object[] readParameters(
            MessageBody body, String statementName, List<SqlType> types) {
        FormatCodes formats = FormatCodes.read(body);
        int count = body.u16();
        formats.checkCount(count, "parameters");
        if (count != types.size())
            throw MessageBody.violation(
                    "bind message supplies "
                            + count
                            + " parameters, but "
                            + Statements.describe(statementName)
                            + " requires "
                            + types.size());
        @Nullable Object[] parameters = new Object[count];
        for (int i = 0; i < count; i++) {
            Bytes value = body.value();
            if (value == null) continue;
            try {
                parameters[i] = formats.decode(i, types.get(i), value, session.typeContext());
            } catch (SqlException invalid) {
                throw invalid.withContext("parameter $" + (i + 1));
            }
        }
        return parameters;
    }

    void describe(MessageBody body, boolean unnamedExecuteFollows) {
        Target target = Target.read(body);
        if (target.isPortal()) {
            portal(target.name()).describe(unnamedExecuteFollows && target.name().isEmpty(), out);
            return;
        }
        PreparedStatement statement = statements.get(target.name());
        out.parameterDescription(statement.parameterTypes());
        statement
                .columns()
                .ifPresentOrElse(
                        columns -> out.rowDescription(columns, FormatCodes.TEXT), out::noData);
    }

    void execute(MessageBody body, boolean syncFollows) {
        String name = body.text();
        int maxRows = body.i32();
        body.expectEnd();
        portal(name)
                .execute(maxRows, syncFollows, session, out)
                .map(tag -> portals.contains(name) ? tag : tag.replace("FETCH", "SELECT"))
                .ifPresentOrElse(this::complete, out::portalSuspended);
    }

    /// The session keeps the position of a declared cursor, so each message gets a new portal.
    private OpenPortal portal(String name) {
        if (portals.contains(name)) return portals.get(name);
        PreparedStatement fetch =
                session.declaredCursor(name).orElseThrow(() -> Portals.undefined(name));
        return new OpenPortal(name, fetch, fetch.bind(new Object[0]), FormatCodes.TEXT, 0);
    }

    private void complete(String tag) {
        if (tag.isEmpty()) out.emptyQueryResponse();
        else out.commandComplete(tag);
        portals.commandCompleted(tag, session.transactionStatus());
    }

    void close(MessageBody body) {
        Target target = Target.read(body);
        if (!target.isPortal()) statements.close(target.name());
        else if (portals.contains(target.name())) portals.close(target.name());
        else session.closeCursor(target.name());
        out.closeComplete();
    }

    /// A simple query takes the place of the unnamed statement and portal.
    void closeUnnamed() {
        statements.close("");
        portals.close("");
    }

    /// The portal or statement that a Describe or Close names.
    private record Target(boolean isPortal, String name) {
        static Target read(MessageBody body) {
            int kind = body.u8();
            if (kind != 'P' && kind != 'S')
                throw MessageBody.violation("invalid message subtype " + kind);
            String name = body.text();
            body.expectEnd();
            return new Target(kind == 'P', name);
        }
    }
}
