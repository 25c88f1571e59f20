package io.capstan.sql.session;

import io.capstan.sql.builtin.BuiltIns;
import io.capstan.sql.builtin.CitextFunctions;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.search.function.TextSearchFunctions;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.system.SystemFunctions;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.time.DateTimes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions that read or change the state of a session.
final class SessionFunctions {
    /// Every function that SQL can call.
    static final FunctionCatalog CATALOG =
            BuiltIns.CATALOG.with(registry -> {
                SystemFunctions.register(registry);
                CitextFunctions.register(registry);
                registerIdentity(registry.stable());
                registerSettings(registry);
                registry.alias("uuid_generate_v4", "gen_random_uuid");
                AdvisoryLockFunctions.register(registry.volatileResult());
                ActivityFunctions.register(registry.volatileResult());
                ConnectionFunctions.register(registry);
                NotificationCommands.register(registry);
                SagaStarts.register(registry);
                ChangeFunction.register(registry);
                ConflictFunction.register(registry);
                ShareFunctions.register(registry);
                TentativeFunctions.register(registry.volatileResult());
                AdviseFunction.register(registry);
                LargeObjectFunctions.register(registry.volatileResult());
                TextSearchFunctions.registerForSessions(registry);
                SlotFunctions.register(registry.volatileResult());
                SharedSnapshots.register(registry.volatileResult());
                registerSequences(registry.volatileResult());
                registry.batchable("nextval");
                registerSleeps(registry.volatileResult());
                registry.volatileResult()
                        .scalar("current_query() text", call -> context(call).activity().query());
                BuiltIns.declareReplayable(registry);
                registry.replayable("current_user session_user current_database");
                registry.replayable("current_setting pg_backend_pid version");
            });

    private SessionFunctions() {}

    private static void registerIdentity(FunctionRegistry registry) {
        registry.scalar(
                "version() text",
                _ -> "PostgreSQL " + Setting.SERVER_VERSION.initialValue() + " (Capstan)");
        registry.scalar("current_user() name", call -> values(call).user());
        registry.scalar("session_user() name", call -> context(call).sessionUser());
        registry.scalar("current_database() name", call -> values(call).database());
        registry.scalar(
                "current_schema() name",
                call -> searchPath(call).stream().findFirst().orElse(null));
        registry.scalar(
                "current_schemas(bool) name[]",
                call ->
                        ArrayValue.of(
                                new ArrayList<>(
                                        call.bool(0)
                                                ? values(call).searchPath()
                                                : searchPath(call))));
        registry.scalar(
                "pg_client_encoding() name",
                call -> context(call).settings().get(Setting.CLIENT_ENCODING));
        ConnectionFunctions.recorded(
                registry, "pg_backend_pid() int4", call -> (long) values(call).processId());
        registry.scalar(
                "pg_trigger_depth() int4",
                call -> (long) context(call).deferredChecks().triggers().depth());
    }

    private static void registerSettings(FunctionRegistry registry) {
        registry.stable().scalar("current_setting(text) text", call -> currentSetting(call, false));
        registry.stable()
                .scalar(
                        "current_setting(text, bool) text",
                        call -> currentSetting(call, call.bool(1)));
        registry.volatileResult()
                .acceptingNulls()
                .scalar("set_config(text, text, bool) text", SessionFunctions::setConfig);
    }

    private static void registerSequences(FunctionRegistry registry) {
        registry.scalar("nextval(regclass) int8", SessionFunctions::nextValue);
        registry.scalar("currval(regclass) int8", SessionFunctions::currentValue);
        registry.scalar("lastval() int8", SessionFunctions::lastValue);
        registry.scalar("setval(regclass, int8) int8", call -> setValue(call, true));
        registry.scalar("setval(regclass, int8, bool) int8", call -> setValue(call, call.bool(2)));
    }

    private static @Nullable String currentSetting(Arguments call, boolean mayBeMissing) {
        Settings settings = context(call).settings();
        return mayBeMissing ? settings.find(call.text(0)).orElse(null) : settings.get(call.text(0));
    }

    private static String setConfig(Arguments call) {
        if (call.isNull(0))
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "SET requires parameter name");
        Settings settings = context(call).settings();
        settings.set(call.text(0), (String) call.nullable(1), !call.isNull(2) && call.bool(2));
        return settings.get(call.text(0));
    }

    private static long nextValue(Arguments call) {
        if (!SchemaDefinition.isTemporary(call.int8(0)))
            context(call).requireReadWrite("nextval()");
        if (context(call).names().catalog().entry(call.int4(0)).orElse(null)
                        instanceof SequenceDefinition known
                && context(call).sequences().isLocal(known))
            context(call).transaction().local().useLocalSequence();
        long value = context(call).sequences().nextValue(sequence(call, "wU"));
        context(call).requireSameDatabase();
        return value;
    }

    private static long lastValue(Arguments call) {
        SessionContext context = context(call);
        long value =
                context.side()
                        .currentValue(
                                () -> context.sequences().lastValue(context.names().catalog()));
        context.names()
                .catalog()
                .entry(context.sequences().lastUsedOid())
                .ifPresent(sequence -> context.access().require(sequence, SqlPrivilege.bits("rU")));
        return value;
    }

    private static long setValue(Arguments call, boolean called) {
        if (!SchemaDefinition.isTemporary(call.int8(0))) context(call).requireReadWrite("setval()");
        SessionContext context = context(call);
        SequenceDefinition sequence = sequence(call, "w");
        context.requireSameDatabase();
        context.statement().forbidRepetition();
        NodeRefresh.announce(
                context,
                context.sequences().set(sequence, new SequenceCounter(call.int8(1), called)));
        return call.int8(1);
    }

    /// The user needs one of the privileges with these letters.
    private static SequenceDefinition sequence(Arguments call, String privileges) {
        SequenceDefinition sequence =
                context(call)
                        .statement()
                        .sequence(call.int4(0))
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "\"%s\" is not a sequence",
                                        call.formatted(0)));
        context(call).access().require(sequence, SqlPrivilege.bits(privileges));
        return sequence;
    }

    private static void registerSleeps(FunctionRegistry registry) {
        registry.scalar("pg_sleep(float8) void", call -> sleep(call, call.float8(0)));
        registry.scalar(
                "pg_sleep_for(interval) void",
                call ->
                        sleep(
                                call,
                                call.interval(0).wholeDays() * 86_400d
                                        + call.interval(0).microsBeyondDays() / 1e6));
        registry.scalar(
                "pg_sleep_until(timestamptz) void",
                call ->
                        sleep(
                                call,
                                ((double) call.int8(0)
                                                - DateTimes.fromUnixMicros(
                                                        call.context().clockUnixMicros()))
                                        / 1e6));
    }

    private static String sleep(Arguments call, double seconds) {
        long millis = (long) Math.ceil(seconds * 1000);
        context(call).activity().sleeping(() -> context(call).deadline().sleep(millis));
        return "";
    }

    private static List<String> searchPath(Arguments call) {
        return context(call).statement().namesForFunction().existingSearchPath();
    }

    static SessionContext context(Arguments call) {
        return values(call).context();
    }

    static SessionValues values(Arguments call) {
        return call.context().service(SessionValues.class);
    }

    private static long currentValue(Arguments call) {
        SequenceDefinition sequence = sequence(call, "rU");
        return context(call)
                .side()
                .currentValue(() -> context(call).sequences().currentValue(sequence));
    }
}
