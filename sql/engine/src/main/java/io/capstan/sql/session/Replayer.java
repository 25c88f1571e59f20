package io.capstan.sql.session;

import io.capstan.core.transaction.Isolation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.activity.SoleSession;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.write.CheckedKeys;
import io.capstan.sql.tentative.Hold;
import io.capstan.sql.tentative.PresentRows;
import io.capstan.sql.tentative.RecordedUser;
import io.capstan.sql.tentative.ReplayRules;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.tentative.Trace;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.UnreadValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs tentative transactions again at the leaders, each in one ordinary transaction, with its
/// recorded settings and its user's present rights.
final class Replayer implements AutoCloseable {
    /// The side's sessions wait for the replay. So once failures that could pass have cost it this
    /// long in all, it holds each record that fails [#MIN_ATTEMPTS] times.
    private static final long PATIENCE_MICROS = 20_000_000;

    private static final int MIN_ATTEMPTS = 3;

    /// A record's own `SET` does not change them.
    private static final String LOCK_TIMEOUT = "500ms";

    private static final String STATEMENT_TIMEOUT = "10min";

    private static final long PAUSE_MILLIS = 20;

    /// The sessions of so many users and settings stay open.
    private static final int MAX_SESSIONS = 8;

    /// Whether the record is still to be run. If so, it also writes that it has been, in the same
    /// transaction.
    interface Claim {
        boolean take(SqlTransaction transaction);
    }

    sealed interface Result {}

    /// @param remark see [ReplayRules#remark]
    record Applied(Optional<String> remark) implements Result {}

    /// Another replay, or an earlier attempt whose outcome was unknown, has dealt with it.
    record Taken() implements Result {}

    record Held(Hold hold) implements Result {}

    private record OpenSession(EngineSession session, Settings.Snapshot settings) {}

    private final Function<OpenSessionRequest, EngineSession> open;
    private final String database;
    private final BooleanSupplier mayGoOn;
    private final boolean acceptsNamesakes;
    private final SequencedMap<OpenSessionRequest, OpenSession> sessions = new LinkedHashMap<>();
    private final Environment environment;
    private long lostMicros;

    /// @param acceptsNamesakes whether a record may run as a later role with the name of its user
    Replayer(
            Engine engine,
            KvDatabase store,
            Optional<AccessPolicy> policy,
            String database,
            BooleanSupplier mayGoOn,
            boolean acceptsNamesakes) {
        open =
                request ->
                        (EngineSession)
                                engine.open(
                                        store,
                                        request,
                                        new SilentClient(() -> false),
                                        policy,
                                        new SoleSession());
        environment = engine.environment();
        this.database = database;
        this.mayGoOn = mayGoOn;
        this.acceptsNamesakes = acceptsNamesakes;
    }

    /// Throws a failure that may pass, once it may not go on.
    Result run(ReplayRules rules, Claim claim) {
        for (int attempt = 1; ; attempt++) {
            long startMicros = environment.monotonicMicros();
            try {
                return attempt(rules, claim);
            } catch (SqlException failure) {
                if (failure.state() == SqlState.ADMIN_SHUTDOWN) close();
                boolean isPassing = ReplayRules.isPassing(failure.state());
                if (isPassing && !mayGoOn.getAsBoolean()) throw failure;
                if (!isPassing || (attempt >= MIN_ATTEMPTS && lostMicros >= PATIENCE_MICROS))
                    return new Held(new Hold(Hold.Cause.ERROR, describe(failure)));
            }
            environment.sleep(PAUSE_MILLIS * attempt);
            lostMicros += environment.monotonicMicros() - startMicros;
        }
    }

    private static String describe(SqlException failure) {
        return failure.state() == SqlState.LOCK_NOT_AVAILABLE
                ? "another transaction kept its rows locked"
                : "it now fails: " + failure.getMessage();
    }

    private Result attempt(ReplayRules rules, Claim claim) {
        Optional<Hold> early = rules.beforeFirstStep();
        if (early.isPresent()) return new Held(early.get());
        OpenSession own = sessionFor(rules.record());
        EngineSession session = own.session();
        try {
            RecordedUser user = rules.record().user();
            if (!mayRunAs(user, session.context().access().roles()))
                return new Held(
                        new Hold(
                                Hold.Cause.ERROR,
                                "its user \""
                                        + user.name()
                                        + "\" has since been dropped, renamed or replaced"));
            return inTransaction(session, rules, claim);
        } catch (KvException | MalformedDataException failure) {
            throw StoreErrors.translate(failure, session.context().database());
        } finally {
            session.context().state().rollback();
            session.sync();
            session.context().settings().restore(own.settings());
            session.context().settings().endTransaction(true);
        }
    }

    /// In an insecure cluster the name of a dropped role would log in as the first superuser.
    private boolean mayRunAs(RecordedUser user, SessionRoles roles) {
        return user.isAmong(roles) || (acceptsNamesakes && roles.graph().exists(user.name()));
    }

    private OpenSession sessionFor(TentativeTransaction record) {
        Map<String, String> settings = new TreeMap<>(record.resetValues());
        settings.remove(Setting.REPLICATION_ROLE.sqlName());
        settings.put("capstan.batch_rows", "0");
        settings.put("capstan.consistency", "");
        settings.put("default_transaction_read_only", "off");

        var request = new OpenSessionRequest(record.user().name(), database, settings, 0);
        OpenSession known = sessions.remove(request);
        if (known == null) {
            if (sessions.size() == MAX_SESSIONS)
                sessions.pollFirstEntry().getValue().session().close();
            EngineSession session = open.apply(request);
            session.context().side().beReplaying();
            known = new OpenSession(session, session.context().settings().snapshot());
        }
        sessions.put(request, known);
        return known;
    }

    private static Result inTransaction(EngineSession session, ReplayRules rules, Claim claim) {
        SessionContext context = session.context();
        TentativeTransaction record = rules.record();
        adoptSettings(context, record);
        limitWaits(context);
        context.settings().endTransaction(true);
        context.settings()
                .set(Setting.TRANSACTION_ISOLATION.sqlName(), nameOf(record.isolation()), false);
        Trace trace = context.side().replay(rules);
        context.state().follow(SessionEvent.BEGIN);
        if (!session.runner()
                .run(StatementRunner.Mode.ONE_OF_SEVERAL, () -> claim.take(context.transaction())))
            return new Taken();
        if (!rules.needsReplay()) {
            session.runner().commit();
            return new Applied(Optional.empty());
        }
        for (int i = 0; i < record.steps().size(); i++) {
            Step step = record.steps().get(i);
            trace.expect(step);
            limitWaits(context);
            Optional<SqlException> error =
                    failureOf(
                            i == record.steps().size() - 1
                                    ? () -> runDeferredChecks(session, trace)
                                    : () -> run(session, step));
            Optional<Hold> hold = rules.afterStep(step, trace, error, new RowsAtLeaders(session));
            if (hold.isPresent()) return new Held(hold.get());
            if (error.isPresent()) session.fail();
        }
        Optional<Hold> hold = rules.beforeCommit(trace);
        if (hold.isPresent()) return new Held(hold.get());
        Optional<String> remark = rules.remark(trace);
        session.runner().commit();
        return new Applied(remark);
    }

    /// Each needs the present right to it, so their order matters. A value that is stored for the
    /// user needs none, and the login has set it already.
    private static void adoptSettings(SessionContext context, TentativeTransaction record) {
        Settings settings = context.settings();
        List<Setting> order =
                context.access().roles().isSuperuser(record.user().name())
                        ? List.of(
                                Setting.REPLICATION_ROLE,
                                Setting.SESSION_AUTHORIZATION,
                                Setting.ROLE)
                        : List.of(
                                Setting.SESSION_AUTHORIZATION,
                                Setting.ROLE,
                                Setting.REPLICATION_ROLE);
        Map<String, String> others = new TreeMap<>(record.settings());
        settings.set(Setting.ROLE.sqlName(), Setting.ROLE.initialValue(), false);
        for (Setting each : order) {
            String value =
                    Objects.requireNonNullElse(others.remove(each.sqlName()), each.initialValue());
            if (!value.equals(settings.get(each))) settings.set(each.sqlName(), value, false);
        }
        others.forEach((name, value) -> {
            if (!value.equals(record.resetValues().get(name))) settings.set(name, value, false);
        });
    }

    private record RowsAtLeaders(EngineSession session) implements PresentRows {
        @Override
        public Map<Integer, String> values(ChangedRow row) {
            return read(context -> TentativeFunctions.presentValues(context, row));
        }

        @Override
        public boolean isKeyTaken(ChangedRow row) {
            return read(context ->
                    context.names().catalog().object(TableDefinition.class, row.tableOid()).stream()
                            .anyMatch(table -> isKeyTaken(context, table, row)));
        }

        private static boolean isKeyTaken(
                SessionContext context, TableDefinition table, ChangedRow row) {
            return context.rowsToRead(table).getAll(row.newKeys()).stream()
                            .anyMatch(Objects::nonNull)
                    || row.checkedKeys().stream()
                            .anyMatch(key ->
                                    new CheckedKeys(context.writable(table), context).isTaken(key));
        }

        private <T> T read(Function<SessionContext, T> work) {
            return session.runner()
                    .run(StatementRunner.Mode.ONE_OF_SEVERAL, () -> work.apply(session.context()));
        }
    }

    private static void limitWaits(SessionContext context) {
        context.settings().set("lock_timeout", LOCK_TIMEOUT, false);
        context.settings().set("statement_timeout", STATEMENT_TIMEOUT, false);
    }

    private static String nameOf(Isolation isolation) {
        return switch (isolation) {
            case READ_COMMITTED -> "read committed";
            case SNAPSHOT -> "repeatable read";
            case SERIALIZABLE -> "serializable";
        };
    }

    private static Optional<SqlException> failureOf(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (SqlException error) {
            if (ReplayRules.isPassing(error.state())) throw error;
            return Optional.of(error);
        }
    }

    private static void runDeferredChecks(EngineSession session, Trace trace) {
        trace.beginCommit(0);
        session.runner().checkDeferred();
    }

    /// It reads as many rows as the client did.
    private static void run(EngineSession session, Step step) {
        Request request = step.request();
        PreparedStatement statement =
                session.parse(request.text()).getFirst().prepare(request.typeOids());
        Portal portal = statement.bind(parameters(request, statement.parameterTypes(), session));
        try {
            long left = step.answer().isComplete() ? Long.MAX_VALUE : step.answer().rows();
            if (!step.answer().isComplete())
                portal.expectRows(Math.clamp(left, 1, Integer.MAX_VALUE));
            while (left > 0 && portal.next() != null) left--;
        } finally {
            portal.close();
        }
        session.sync();
    }

    /// Those of a user's type are read when their statement runs.
    private static @Nullable Object[] parameters(
            Request request, List<SqlType> types, EngineSession session) {
        @Nullable Object[] values = request.parameters().toArray();
        for (int i = 0; i < values.length; i++)
            if (types.get(i).unsignedOid() < SqlCatalog.FIRST_USER_OID)
                values[i] =
                        UnreadValue.readAll(
                                new Object[] {values[i]},
                                List.of(types.get(i)),
                                session.typeContext())[0];
        return values;
    }

    @Override
    public void close() {
        sessions.values().forEach(each -> each.session().close());
        sessions.clear();
    }
}
