package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.serving.session.ClientConnection;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.UnreadValue;
import io.capstan.sql.type.Utf8;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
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
    boolean prepareShort(ParseMessage parse) {
        begin(parse);
        preparedShort =
                parse.name().isEmpty()
                        ? session.prepareShortUnnamed(parse.text(), parse.oids())
                        : session.prepareShort(parse.text(), parse.oids());
        return preparedShort != null;
    }

    void parse(ParseMessage parse) {
        PreparedStatement statement = preparedShort;
        preparedShort = null;
        if (statement == null) {
            begin(parse);
            statement = prepare(parse.text(), parse.oids());
        }
        statements.add(parse.name(), statement, parse.text());
        out.parseComplete();
    }

    private void begin(ParseMessage parse) {
        if (parse.name().isEmpty()) statements.close("");
        TraceComment.find(parse.text()).ifPresent(connection::setTrace);
    }

    private PreparedStatement prepare(String text, List<Integer> oids) {
        List<ParsedStatement> parsed = session.parse(text);
        if (parsed.size() > 1)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        return parsed.isEmpty() ? EmptyStatement.INSTANCE : parsed.getFirst().prepare(oids);
    }

    boolean bindsAtOnce(BindMessage bind) {
        PreparedStatement statement = statements.get(bind.statement());
        return statement.isShort()
                && (!bind.resultFormats().isPerValue() || statement.knowsColumns());
    }

    void bind(BindMessage bind) {
        String name = bind.portal();
        String statementName = bind.statement();
        PreparedStatement statement = statements.get(statementName);
        @Nullable Object[] parameters =
                readParameters(bind.arguments(), statementName, statement.parameterTypes());
        FormatCodes formats = bind.resultFormats();
        if (formats.isPerValue())
            statement
                    .columns()
                    .ifPresent(columns -> formats.checkCount(columns.size(), "result columns"));
        if (session.declaredCursor(name).isPresent()) throw Portals.duplicate(name);
        portals.makeRoom(name, bind.sizeBytes());
        portals.add(
                name,
                new OpenPortal(
                        name,
                        statement,
                        statement.bind(parameters),
                        formats,
                        bind.sizeBytes(),
                        statements.textOf(statementName)));
        out.bindComplete();
    }

    private @Nullable Object[] readParameters(
            Arguments arguments, String statementName, List<SqlType> types) {
        int count = arguments.values().size();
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
            try {
                parameters[i] =
                        decode(
                                arguments.values().get(i),
                                types.get(i),
                                arguments.formats().isBinary(i));
            } catch (SqlException invalid) {
                throw invalid.withContext("parameter $" + (i + 1));
            }
        }
        return parameters;
    }

    private @Nullable Object decode(@Nullable Bytes sent, SqlType type, boolean isBinary) {
        ClientEncoding encoding = out.encoding();
        Bytes value =
                sent != null && encoding.converts(type, isBinary) ? encoding.toUtf8(sent) : sent;
        if (type.userType() != null) return new UnreadValue(value, isBinary);
        if (value == null) return null;
        return isBinary
                ? BinaryFormat.decode(type, value, session.typeContext())
                : TextFormat.parse(type, Utf8.decode(value), session.typeContext());
    }

    /// FunctionCall, with which drivers use large objects.
    void call(MessageBody body) {
        PreparedStatement statement = calls.computeIfAbsent(body.i32(), session::prepareCall);
        @Nullable Object[] arguments =
                readParameters(Arguments.read(body), "", statement.parameterTypes());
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

    boolean describesAtOnce(Target target, BooleanSupplier unnamedExecuteFollows) {
        String name = target.name();
        if (!target.isPortal()) return statements.get(name).knowsColumns();
        OpenPortal portal = portals.find(name);
        return portal != null && portal.describesAtOnce(unnamedExecuteFollows);
    }

    void describe(Target target, BooleanSupplier unnamedExecuteFollows) {
        if (target.isPortal()) {
            portal(target.name()).describe(unnamedExecuteFollows, out);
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
    boolean offer(ExecuteMessage execute, boolean syncFollows, PendingOffer offer) {
        OpenPortal portal = portals.find(execute.portal());
        return portal != null && portal.offer(execute.maxRows(), syncFollows, offer);
    }

    void execute(ExecuteMessage execute, boolean syncFollows) {
        String tag = portal(execute.portal()).execute(execute.maxRows(), syncFollows, session, out);
        if (tag == null) out.portalSuspended();
        else complete(portals.contains(execute.portal()) ? tag : tag.replace("FETCH", "SELECT"));
    }

    /// The session keeps the position of a declared cursor, so each message gets a new portal.
    private OpenPortal portal(String name) {
        OpenPortal open = portals.find(name);
        if (open != null) return open;
        PreparedStatement fetch =
                session.declaredCursor(name).orElseThrow(() -> Portals.undefined(name));
        return new OpenPortal(
                name, fetch, fetch.bind(new Object[0]), FormatCodes.preferredBy(fetch), 0, "");
    }

    private void complete(String tag) {
        if (tag.isEmpty()) out.emptyQueryResponse();
        else out.commandComplete(tag);
        portals.commandCompleted(tag, session.transactionStatus());
    }

    boolean closesAtOnce(Target target) {
        return !target.isPortal() || portals.contains(target.name());
    }

    void close(Target target) {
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

    /// Whether it runs one of the [UrgentStatements].
    boolean isUrgent(Target target) {
        if (!target.isPortal()) return UrgentStatements.includes(statements.textOf(target.name()));
        OpenPortal portal = portals.find(target.name());
        return portal != null && portal.isUrgent();
    }
}
