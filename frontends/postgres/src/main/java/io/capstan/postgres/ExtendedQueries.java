package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.UnreadValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Handles the messages that take a statement through its steps one by one: Parse, Bind, Describe,
/// Execute and Close. Where they name a portal, they also find a cursor that DECLARE has made.
final class ExtendedQueries {
    private final ClientConnection connection;
    private final SqlSession session;
    private final Statements statements;
    private final Portals portals;
    private final MessageWriter out;

    /// By the oids of built-in functions, which bounds them.
    private final Map<Integer, PreparedStatement> calls = new TreeMap<>();

    /// What [#prepareShort] has prepared for [#parse].
    private @Nullable PreparedStatement preparedShort;

    ExtendedQueries(
            ClientConnection connection, SqlSession session, Portals portals, MessageWriter out) {
        this.connection = connection;
        this.session = session;
        this.statements = new Statements(session);
        this.portals = portals;
        this.out = out;
    }

    /// Returns whether [#parse] may run on the loop.
    boolean prepareShort(MessageBody body) {
        ParseMessage parse = begin(body);
        preparedShort =
                parse.name().isEmpty()
                        ? session.prepareShortUnnamed(parse.text(), parse.oids())
                        : session.prepareShort(parse.text(), parse.oids());
        return preparedShort != null;
    }

    void parse(MessageBody body) {
        PreparedStatement statement = preparedShort;
        preparedShort = null;
        ParseMessage parse = begin(body);
        if (statement == null) statement = prepare(parse.text(), parse.oids());
        statements.add(parse.name(), statement, parse.text());
        out.parseComplete();
    }

    private ParseMessage begin(MessageBody body) {
        ParseMessage parse = ParseMessage.read(body);
        if (parse.name().isEmpty()) statements.close("");
        TraceComment.find(parse.text()).ifPresent(connection::setTrace);
        return parse;
    }

    private PreparedStatement prepare(String text, List<Integer> oids) {
        List<ParsedStatement> parsed = session.parse(text);
        if (parsed.size() > 1)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        return parsed.isEmpty() ? EmptyStatement.INSTANCE : parsed.getFirst().prepare(oids);
    }

    boolean bindsAtOnce(MessageBody body) {
        var _ = body.text();
        PreparedStatement statement = statements.get(body.text());
        if (!statement.isShort()) return false;
        if (statement.knowsColumns()) return true;
        var _ = FormatCodes.read(body);
        for (int left = body.u16(); left > 0; left--) {
            var _ = body.value();
        }
        return !FormatCodes.read(body).isPerValue();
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
                        name,
                        statement,
                        statement.bind(parameters),
                        formats,
                        body.length(),
                        statements.isUrgent(statementName)));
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
            Bytes value = body.value(types.get(i), formats.isBinary(i));
            if (types.get(i).userType() != null) {
                parameters[i] = new UnreadValue(value, formats.isBinary(i));
                continue;
            }
            if (value == null) continue;
            try {
                parameters[i] = formats.decode(i, types.get(i), value, session.typeContext());
            } catch (SqlException invalid) {
                throw invalid.withContext("parameter $" + (i + 1));
            }
        }
        return parameters;
    }

    /// FunctionCall, with which drivers use large objects.
    void call(MessageBody body) {
        PreparedStatement statement = calls.computeIfAbsent(body.i32(), session::prepareCall);
        @Nullable Object[] arguments = readParameters(body, "", statement.parameterTypes());
        var format = new FormatCodes(List.of(body.u16() != 0));
        body.expectEnd();
        Portal portal = statement.bind(arguments);
        try {
            portal.markLastBeforeSync();
            Object result = Objects.requireNonNull(portal.next())[0];
            SqlType type = statement.columns().orElseThrow().getFirst().type();
            Bytes encoded =
                    result == null
                            ? null
                            : format.encode(0, type, result, session.typeContext(), out.encoding());
            session.sync();
            out.functionCallResponse(encoded);
        } finally {
            portal.close();
        }
    }

    boolean describesAtOnce(MessageBody body, boolean unnamedExecuteFollows) {
        Target target = Target.read(body);
        String name = target.name();
        if (!target.isPortal()) return statements.get(name).knowsColumns();
        return portals.contains(name)
                && portals.get(name).describesAtOnce(unnamedExecuteFollows && name.isEmpty());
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

    /// Returns whether [#execute] may run on the loop, and makes the offer on which that depends.
    boolean offer(MessageBody body, boolean syncFollows, PendingOffer offer) {
        String name = body.text();
        int maxRows = body.i32();
        body.expectEnd();
        return portals.contains(name) && portals.get(name).offer(maxRows, syncFollows, offer);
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
        return new OpenPortal(
                name, fetch, fetch.bind(new Object[0]), FormatCodes.preferredBy(fetch), 0, false);
    }

    private void complete(String tag) {
        if (tag.isEmpty()) out.emptyQueryResponse();
        else out.commandComplete(tag);
        portals.commandCompleted(tag, session.transactionStatus());
    }

    boolean closesAtOnce(MessageBody body) {
        Target target = Target.read(body);
        return !target.isPortal() || portals.contains(target.name());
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

    /// Whether a Parse, Bind, Describe or Execute concerns one of the [UrgentStatements].
    boolean isUrgent(MessageType type, MessageBody body) {
        if (type == MessageType.PARSE)
            return UrgentStatements.includes(ParseMessage.read(body).text());
        Target target =
                type == MessageType.DESCRIBE ? Target.read(body) : new Target(true, body.text());
        if (type == MessageType.BIND) return statements.isUrgent(body.text());
        return target.isPortal()
                ? portals.contains(target.name()) && portals.get(target.name()).isUrgent()
                : statements.isUrgent(target.name());
    }
}
