package io.capstan.sql.session;

import io.capstan.core.Invariant;
import io.capstan.sql.api.Offer;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.ddl.OnlineSteps;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.replication.ReplicationCommand;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.session.setting.ParsedSettings;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.FetchDirection;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.system.SystemCatalog;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The session as a protocol sees it.
final class EngineSession implements SqlSession {
    private final SessionContext context;
    private final SqlClient client;
    private final StatementRunner runner;
    private final LoopOffers offers;
    private final ConnectionDefaults defaults;
    private final SharedPlans sharedPlans;
    private OnlineSteps.Origin origin = OnlineSteps.Origin.USER;

    EngineSession(
            SessionContext context,
            SqlClient client,
            ConnectionDefaults defaults,
            StatementTemplates templates) {
        this.defaults = defaults;
        this.context = context;
        this.client = client;
        this.runner = new StatementRunner(context);
        this.offers = new LoopOffers(context, defaults);
        this.sharedPlans = new SharedPlans(this, templates);
        context.useRoutines(new SessionRoutines(this));
        context.shown().showPreparedStatements(new NamedStatements(this)::all);
    }

    SessionContext context() {
        return context;
    }

    /// For [AbandonedBuilds]: its `REINDEX` begins no new build.
    void setOrigin(OnlineSteps.Origin newOrigin) {
        origin = newOrigin;
    }

    OnlineSteps.Origin origin() {
        return origin;
    }

    SqlClient client() {
        return client;
    }

    ConnectionDefaults defaults() {
        return defaults;
    }

    LoopOffers offers() {
        return offers;
    }

    SharedPlans sharedPlans() {
        return sharedPlans;
    }

    StatementRunner runner() {
        return runner;
    }

    @Override
    public List<ParsedStatement> parse(String text) {
        context.activity().begin(text);
        defaults.beforeStatement();
        Optional<ReplicationChannel> channel = client.replication();
        Optional<ReplicationCommand> command = channel.flatMap(_ -> ReplicationCommand.parse(text));
        if (command.isPresent())
            return List.of(new ReplicationStatement(this, channel.orElseThrow(), command.get()));
        List<ParsedStatement> parsed = new ArrayList<>();
        List<StatementText> texts = new ArrayList<>();
        List<Statement> statements =
                context.accounting()
                        .parse(
                                context.settings().withStandardStrings(text),
                                context.settings()::notice,
                                texts::add);
        int last = ImplicitBlock.lastOrdinary(statements);
        for (int i = 0; i < statements.size(); i++)
            parsed.add(
                    new Parsed(
                            this,
                            statements.get(i),
                            texts.get(i),
                            statements.size() > 1,
                            i < last));
        return parsed;
    }

    @Override
    public @Nullable PreparedStatement prepareShort(
            String text, @Nullable List<Integer> parameterOids) {
        return prepareOnLoop(text, standard -> planShort(standard, typesOf(parameterOids)));
    }

    @Override
    public @Nullable PreparedStatement prepareShortUnnamed(
            String text, @Nullable List<Integer> parameterOids) {
        return prepareOnLoop(
                text,
                standard -> {
                    List<SqlType> types = typesOf(parameterOids);
                    StatementShape shape = sharedPlans.shapeOf(standard);
                    if (shape == null) return planShort(standard, types);
                    PlannedStatement sharing = sharedPlans.find(shape, types);
                    if (sharing != null) return sharing;
                    PlannedStatement planned = planShort(standard, types);
                    if (planned != null) sharedPlans.note(shape, types, planned);
                    return planned;
                });
    }

    private @Nullable PreparedStatement prepareOnLoop(
            String text, Function<String, @Nullable PlannedStatement> prepare) {
        if (text.length() > ShortStatements.MAX_TEXT_LENGTH || !defaults.areSettled()) return null;
        return offers.prepare(() -> {
            context.activity().begin(text);
            return prepare.apply(context.settings().withStandardStrings(text));
        });
    }

    private @Nullable PlannedStatement planShort(String text, @Nullable List<SqlType> types) {
        List<StatementText> texts = new ArrayList<>(1);
        List<Statement> statements =
                context.accounting()
                        .parse(text, _ -> context.deadline().requireThread(), texts::add);
        return statements.size() == 1 && ShortStatements.isShort(statements.getFirst())
                ? new Parsed(this, statements.getFirst(), texts.getFirst(), false, false)
                        .plan(types)
                : null;
    }

    private static @Nullable List<SqlType> typesOf(@Nullable List<Integer> oids) {
        if (oids == null) return null;
        List<SqlType> types = new ArrayList<>(oids.size());
        for (int oid : oids) types.add(Parsed.type(oid));
        return types;
    }

    @Override
    public PreparedStatement prepareCall(int functionOid) {
        return parse(SystemCatalog.callOf(SessionFunctions.CATALOG, functionOid))
                .getFirst()
                .prepare(List.of());
    }

    @Override
    public Map<String, PreparedStatement> preparedStatements() {
        return context.accounting().namedStatements();
    }

    @Override
    public Optional<PreparedStatement> declaredCursor(String name) {
        if (!context.state().cursors().isDeclared(name)) return Optional.empty();
        var fetchAll = new Command.Fetch(name, FetchDirection.FORWARD, Long.MAX_VALUE, false);
        return Optional.of(PlannedStatement.of(this, fetchAll, null));
    }

    @Override
    public long statementTimeoutMillis() {
        return context.settings().parsed().statementTimeoutMillis();
    }

    @Override
    public boolean mayHoldLocks() {
        TransactionState state = context.state();
        return context.activity().hasLockedOrWritten()
                || !state.tableLocks().isEmpty()
                || context.database().temporary().locks().holdsAny()
                || !state.advisoryLocks().isEmpty();
    }

    @Override
    public void closeCursor(String name) {
        if (context.state().cursors().isDeclared(name)) context.state().cursors().close(name);
    }

    @Override
    public void sync() {
        context.deadline().stop();
        context.sequences().endStatement();
        if (context.state().responseTo(SessionEvent.SYNC) == SessionEvent.Response.RUN)
            StoreErrors.run(runner::commit);
        becomeIdle();
    }

    @Override
    public void offerSync(Consumer<Offer> then) {
        context.deadline().stop();
        if (!offers.isPossible()) then.accept(Offer.DECLINED);
        else if (context.state().responseTo(SessionEvent.SYNC) == SessionEvent.Response.IGNORE)
            then.accept(Offer.COMPLETED);
        else offers.run(offers::commit, then);
    }

    @Override
    public void fail() {
        context.deadline().stop();
        context.directory().statements().failed();
        context.statement().beginAttempt(false);
        context.state().fail();
        becomeIdle();
    }

    private void becomeIdle() {
        TransactionState state = context.state();
        state.implicitBlock().close();
        context.shown().forgetClusterActivity();
        context.activity().end(state.status(), state.isInBlock() ? state.startMicros() : 0);
        context.accounting().endText();
        // Under READ COMMITTED, only an open cursor still needs the old versions of its snapshot.
        SqlTransaction open = state.started();
        if (open != null && !context.accounting().isComputing()) open.endStatement();
    }

    @Override
    public TransactionStatus transactionStatus() {
        return context.state().status();
    }

    @Override
    public @Nullable Notification nextNotification() {
        return context.state().notifications().next();
    }

    @Override
    public KvTransaction storeTransaction() {
        Invariant.check(context.state().isInBlock(), "no transaction block is open");
        SqlTransaction transaction = context.state().start(StatementRunner.Mode.ONE_OF_SEVERAL);
        transaction.beSagaStep();
        return transaction.store();
    }

    @Override
    public TypeContext typeContext() {
        return context.functions();
    }

    @Override
    public long idleTimeoutMillis() {
        ParsedSettings settings = context.settings().parsed();
        return context.state().isInBlock()
                ? settings.idleInTransactionTimeoutMillis()
                : settings.idleTimeoutMillis();
    }

    @Override
    public void close() {
        sharedPlans.forgetAll();
        context.slots().close();
        context.accounting().close();
        try {
            context.state().close();
        } finally {
            context.directory().unregister(context.activity());
        }
    }

    private record Parsed(
            EngineSession session,
            Statement statement,
            StatementText text,
            boolean isOneOfSeveral,
            boolean isFollowed)
            implements ParsedStatement {
        @Override
        public PreparedStatement prepare(List<Integer> parameterOids) {
            return plan(typesOf(parameterOids));
        }

        @Override
        public PreparedStatement prepareOnce() {
            TransactionState state = session.context.state();
            if (isOneOfSeveral)
                state.implicitBlock().beginStatement(isFollowed, state.started() != null);
            return plan(null);
        }

        private PlannedStatement plan(@Nullable List<SqlType> types) {
            if (types == null) session.context.accounting().dropUnnamed();
            PlannedStatement planned =
                    PlannedStatement.of(session, statement, types, LevelHint.parse(text.hints()))
                            .fromText(text);
            if (types != null) session.context.accounting().prepared(statement, planned);
            return planned;
        }

        private static SqlType type(int oid) {
            if (oid == 0) return SqlType.UNKNOWN;
            // Planning links it, with a catalog that is known to be current.
            if (Integer.toUnsignedLong(oid) >= SqlCatalog.FIRST_USER_OID)
                return SqlType.unlinked(oid);
            return SqlType.byOid(oid)
                    .orElseThrow(() ->
                            SqlException.unsupported(
                                    "the parameter type with OID "
                                            + Integer.toUnsignedString(oid)));
        }
    }
}
