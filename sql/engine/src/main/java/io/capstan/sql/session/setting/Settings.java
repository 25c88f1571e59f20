package io.capstan.sql.session.setting;

import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.wire.TcpTimeouts;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.ReadSession;
import io.capstan.sql.type.time.DateStyle;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The values of one session's settings. A rollback undoes SET, and SET LOCAL ends with its
/// transaction. An application may add settings of its own, with a dot in their names.
public final class Settings {
    /// With this parameter, a client says that its driver has chosen `TimeZone` and `DateStyle`, so
    /// that stored values override them. Earlier releases take it for an application's own setting.
    public static final String PREFERS_STORED = "capstan_client.prefers_stored";

    /// With more settings, or longer ones, SET fails with 53400.
    private static final int MAX_SETTINGS = 256;

    private static final int MAX_SETTING_CHARACTERS = 16_384;

    /// The values that differ from the initial ones. The maps never change.
    ///
    /// @param session those that remain after a commit
    /// @param effective those with SET LOCAL applied
    public record Snapshot(
            Map<String, String> session, Map<String, String> effective, ParsedSettings parsed) {}

    private final SqlClient client;
    private final SessionActivity activity;
    private final SessionRoles roles;
    private final Map<Setting, String> ofNode;
    private final Set<String> chosenByClient;
    private Snapshot atConnection;
    private Snapshot atTransactionStart;
    private Snapshot current;
    private boolean modesFixed;
    private String sortLocale = Setting.LC_COLLATE.initialValue();
    private String characterLocale = Setting.LC_CTYPE.initialValue();
    private TokenSetting token = new TokenSetting(KvReplicas.NONE, new ReadSession());
    private BooleanSupplier inDefiner = () -> false;
    private BooleanSupplier inRoutine = () -> false;
    private BooleanSupplier isSuperuser;

    public Settings(
            OpenSessionRequest request,
            SqlClient client,
            SessionActivity activity,
            SessionRoles roles,
            Map<Setting, String> ofNode) {
        this.ofNode = ofNode;
        this.activity = activity;
        this.client = client;
        this.roles = roles;
        this.isSuperuser = () -> roles.isSuperuser(roles.login());
        Map<String, String> values = new TreeMap<>();
        request.settings()
                .forEach((name, value) -> values.put(canonicalName(name), normalize(name, value)));
        values.put(Setting.SESSION_AUTHORIZATION.sqlName(), request.user());

        chosenByClient = values.keySet();
        atConnection = snapshotOf(values, values);
        atTransactionStart = atConnection;
        current = atConnection;
    }

    /// Checks the client's parameters, once the session's roles are known, and reports the values.
    public void start(TokenSetting ofConnection) {
        token = ofConnection;
        token.check(get(Setting.SESSION_TOKEN));
        token.use(get(Setting.SESSION_TOKEN));
        atConnection.session().forEach(this::requireRightToBecome);
        chosenByClient.forEach(this::requireRightToSet);
        reportTcpTimeouts(TcpTimeouts.DEFAULT, current);
        activity.setApplication(get(Setting.APPLICATION_NAME));
        for (Setting setting : Setting.REPORTED)
            client.parameterChanged(setting.sqlName(), get(setting));
    }

    /// The name as SHOW spells it. Throws if there can be no such setting.
    public static String canonicalName(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (CatalogSetting.find(lower).isPresent()) throw onlyOfDatabase(lower);
        if (lower.contains(".") && !lower.startsWith("capstan.")) return lower;
        return Setting.find(name).orElseThrow(() -> unknown(name)).sqlName();
    }

    public static SqlException onlyOfDatabase(String name) {
        return SqlException.unsupported(
                        "setting " + name + " for anything but the current database")
                .withHint("Connect to the database, and use ALTER DATABASE with its name.");
    }

    public void showLocale(String ofSorting, String ofCharacters) {
        sortLocale = ofSorting;
        characterLocale = ofCharacters;
    }

    public ParsedSettings parsed() {
        return current.parsed();
    }

    public String get(SettingDefinition setting) {
        String value = current.effective().get(setting.sqlName());
        if (value != null) return value;
        if (setting == Setting.TRANSACTION_ISOLATION)
            return valueIn(atTransactionStart.session(), Setting.DEFAULT_ISOLATION);
        if (setting == Setting.TRANSACTION_READ_ONLY)
            return valueIn(atTransactionStart.session(), Setting.DEFAULT_READ_ONLY);
        if (setting == Setting.TRANSACTION_DEFERRABLE)
            return valueIn(atTransactionStart.session(), Setting.DEFAULT_DEFERRABLE);

        if (setting == Setting.IS_SUPERUSER)
            return roles.isSuperuser(parsed().user()) ? "on" : "off";
        return initialValue(setting);
    }

    private String initialValue(SettingDefinition setting) {
        if (setting == Setting.LC_COLLATE) return sortLocale;
        if (setting == Setting.LC_CTYPE) return characterLocale;
        return setting instanceof Setting known
                ? ofNode.getOrDefault(known, known.initialValue())
                : setting.initialValue();
    }

    /// Those that differ from their initial values after RESET ALL.
    public Map<String, String> resetValues() {
        return atConnection.session();
    }

    /// What RESET returns to.
    public String resetValue(SettingDefinition setting) {
        return atConnection.session().getOrDefault(setting.sqlName(), initialValue(setting));
    }

    /// `pg_settings.source`. What is stored for a database or a role counts as `user`.
    public String source(SettingDefinition setting) {
        if (!get(setting).equals(resetValue(setting))) return "session";
        if (chosenByClient.contains(setting.sqlName())) return "client";
        return atConnection.session().containsKey(setting.sqlName()) ? "user" : "default";
    }

    public String get(String name) {
        return find(name).orElseThrow(() -> unknown(name));
    }

    public Optional<String> find(String name) {
        return Setting.find(name)
                .map(setting -> setting == Setting.SESSION_TOKEN ? token.show() : get(setting))
                .or(() ->
                        Optional.ofNullable(
                                current.effective().get(name.toLowerCase(Locale.ROOT))));
    }

    /// Whether the client is `pg_dump`. Its name can be overridden, so its settings count too.
    public boolean isDumping() {
        return get(Setting.APPLICATION_NAME).equals("pg_dump")
                || (get(Setting.SEARCH_PATH).isEmpty()
                        && current.effective().containsKey("synchronize_seqscans"));
    }

    /// The statements as the parser must get them, to which a backslash in '...' is an ordinary
    /// character.
    public String withStandardStrings(String sql) {
        return mayHaveEscapes(sql) ? Parser.withEscapeStrings(sql) : sql;
    }

    /// The bodies of routines are compiled once for all settings.
    public void requireStandardStrings(String body) {
        if (mayHaveEscapes(body))
            throw SqlException.unsupported(
                    "running a routine with a backslash in its body while standard_conforming_strings is off");
    }

    private boolean mayHaveEscapes(String sql) {
        return !parsed().hasStandardStrings() && sql.indexOf('\\') >= 0;
    }

    public boolean isReadOnly() {
        return get(Setting.TRANSACTION_READ_ONLY).equals("on");
    }

    public Isolation isolation() {
        return switch (get(Setting.TRANSACTION_ISOLATION)) {
            case "serializable" -> Isolation.SERIALIZABLE;
            case "repeatable read" -> Isolation.SNAPSHOT;
            default -> Isolation.READ_COMMITTED;
        };
    }

    /// Empty if the store chooses.
    public Optional<CommitProtocol> commitProtocol() {
        return parsed().commitProtocol();
    }

    /// Sends the notice unless `client_min_messages` hides it.
    public void notice(Notice notice) {
        String least = get(Setting.CLIENT_MIN_MESSAGES);
        if (least.equals("error")
                || (least.equals("warning") && notice.severity() == Notice.Severity.NOTICE)) return;
        if (notice.severity() == Notice.Severity.DEBUG && !least.startsWith("debug")) return;
        if (notice.severity() == Notice.Severity.LOG
                && !least.startsWith("debug")
                && !least.equals("log")) return;
        client.notice(notice);
    }

    /// Sets a value; null resets it to the one that the connection started with.
    public void set(String name, @Nullable String value, boolean local) {
        String key = canonicalName(name);
        SettingDefinition setting = Setting.find(name).orElse(null);
        if (setting != null && setting.isReadOnly()) throw setting.cannotChange();
        requireRightToSet(name);
        String normalized =
                value != null
                        ? normalize(name, completed(setting, value))
                        : atConnection
                                .session()
                                .getOrDefault(key, setting == null ? "" : setting.initialValue());
        if (setting != null && modesFixed && !normalized.equals(get(setting)))
            refuseChangeOfMode(setting);
        if (value != null) requireRightToBecome(key, normalized);
        if (value != null && setting == Setting.SESSION_TOKEN) token.check(normalized);
        if (inDefiner.getAsBoolean()
                && (setting == Setting.ROLE || setting == Setting.SESSION_AUTHORIZATION))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "cannot set parameter \"%s\" within security-definer function",
                    key);
        if (setting == Setting.SESSION_AUTHORIZATION)
            set(Setting.ROLE.sqlName(), value == null ? null : Setting.ROLE.initialValue(), local);
        boolean endsWithTransaction =
                local
                        || setting == Setting.TRANSACTION_ISOLATION
                        || setting == Setting.TRANSACTION_DEFERRABLE
                        || setting == Setting.TRANSACTION_READ_ONLY;
        restore(
                snapshotOf(
                        endsWithTransaction
                                ? current.session()
                                : with(current.session(), key, normalized),
                        with(current.effective(), key, normalized)));
    }

    /// The half of `DateStyle` that a value leaves out stays as it is.
    private String completed(@Nullable SettingDefinition setting, String value) {
        return setting == Setting.DATE_STYLE
                ? parsed().style().dates().with(value).toString()
                : value;
    }

    private void requireRightToBecome(String setting, String role) {
        if (setting.equals(Setting.SESSION_AUTHORIZATION.sqlName()))
            roles.requireRightToBecome(role);
        if (setting.equals(Setting.ROLE.sqlName()) && !role.equals(Setting.ROLE.initialValue()))
            roles.requireMember(get(Setting.SESSION_AUTHORIZATION), role);
    }

    /// In a SECURITY DEFINER routine its owner's rights count, and the session cannot change its
    /// role.
    public void follow(SessionAccess access, BooleanSupplier isInRoutine) {
        inRoutine = isInRoutine;
        inDefiner = access::isInDefiner;
        isSuperuser = access::isSuperuser;
    }

    /// Otherwise a user could fill the node's log, stay out of it, or switch off triggers.
    public void requireRightToSet(String name) {
        if ((name.equalsIgnoreCase(Setting.LOG_MIN_DURATION.sqlName())
                        || name.equalsIgnoreCase(Setting.REPLICATION_ROLE.sqlName()))
                && !isSuperuser.getAsBoolean())
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied to set parameter \"%s\"",
                    name.toLowerCase(Locale.ROOT));
    }

    /// Throws unless new sessions can start with this value.
    public static void requireStorable(String name, String value) {
        SettingDefinition setting = Setting.find(name).orElse(null);
        if (setting == Setting.TRANSACTION_ISOLATION || setting == Setting.TRANSACTION_READ_ONLY)
            throw SqlException.unsupported("a stored value of " + name)
                    .withHint("Set default_" + name + ".");
        if (setting == Setting.SESSION_TOKEN)
            throw SqlException.unsupported("a stored value of " + name);
        // The catalog prints standard strings, which pg_dump would then declare to be others.
        if (normalize(name, value).equals("off") && setting == Setting.STANDARD_STRINGS)
            throw SqlException.unsupported("storing " + name + " = off");
    }

    /// Changes what RESET returns to, and the present value unless SET has changed that. The
    /// parameters of the client's connection take precedence. Only between transactions.
    public void setDefault(String name, String value) {
        String key = canonicalName(name);
        boolean isOfDriver =
                chosenByClient.contains(PREFERS_STORED)
                        && (key.equals(Setting.TIME_ZONE.sqlName())
                                || key.equals(Setting.DATE_STYLE.sqlName()));
        if ((chosenByClient.contains(key) && !isOfDriver)
                || key.equals(Setting.SESSION_TOKEN.sqlName())) return;
        String normalized = normalize(name, value);
        // pgjdbc ends a connection that prints dates in another layout.
        if (isOfDriver && key.equals(Setting.DATE_STYLE.sqlName()))
            normalized = DateStyle.DEFAULT.with(normalized).with("ISO").toString();
        requireRightToBecome(key, normalized);
        Map<String, String> defaults = with(atConnection.session(), key, normalized);
        if (Objects.equals(current.session().get(key), atConnection.session().get(key))) {
            Map<String, String> values = with(current.session(), key, normalized);
            restore(snapshotOf(values, values));
            atTransactionStart = current;
        }
        atConnection = snapshotOf(defaults, defaults);
    }

    /// Resets everything but the roles and the modes of the running transaction.
    public void resetAll() {
        Map<String, String> session = new TreeMap<>(atConnection.session());
        Map<String, String> effective = new TreeMap<>(atConnection.session());
        for (Setting role : List.of(Setting.SESSION_AUTHORIZATION, Setting.ROLE)) {
            session.put(role.sqlName(), valueIn(current.session(), role));
            effective.put(role.sqlName(), get(role));
        }
        for (Setting mode : List.of(Setting.TRANSACTION_ISOLATION, Setting.TRANSACTION_READ_ONLY))
            effective.put(mode.sqlName(), get(mode));
        if (isLevelFixed()) effective.put(Setting.CONSISTENCY.sqlName(), get(Setting.CONSISTENCY));
        restore(snapshotOf(session, effective));
    }

    /// The store's transaction has begun, so its modes cannot change any more.
    public void fixTransactionModes() {
        modesFixed = true;
    }

    public void endTransaction(boolean committed) {
        modesFixed = false;
        if (current.equals(atTransactionStart)) return;
        restore(committed ? snapshotOf(current.session(), current.session()) : atTransactionStart);
        atTransactionStart = current;
    }

    public Snapshot snapshot() {
        return current;
    }

    public void restore(Snapshot snapshot) {
        Map<String, String> old = current.effective();
        boolean changesUser = !snapshot.parsed().user().equals(parsed().user());
        reportTcpTimeouts(parsed().tcpTimeouts(), snapshot);
        current = snapshot;
        if (!get(Setting.SESSION_TOKEN).equals(valueIn(old, Setting.SESSION_TOKEN)))
            token.use(get(Setting.SESSION_TOKEN));
        if (changesUser)
            client.parameterChanged(
                    Setting.IS_SUPERUSER.sqlName(),
                    roles.wasSuperuser(parsed().user()) ? "on" : "off");
        activity.setApplication(get(Setting.APPLICATION_NAME));
        for (Setting setting : Setting.REPORTED) {
            if (!valueIn(current.effective(), setting).equals(valueIn(old, setting)))
                client.parameterChanged(setting.sqlName(), get(setting));
        }
    }

    private void reportTcpTimeouts(TcpTimeouts before, Snapshot after) {
        if (!after.parsed().tcpTimeouts().equals(before))
            client.tcpTimeoutsChanged(after.parsed().tcpTimeouts());
    }

    /// Undoes SET LOCAL since `before`, as at the end of a function with a SET clause.
    public void endLocalValues(Snapshot before) {
        if (current.session().equals(before.session())) {
            restore(before);
            return;
        }
        Map<String, String> effective = new TreeMap<>(before.effective());
        current.session()
                .forEach((name, value) -> {
                    if (!value.equals(before.session().get(name))) effective.put(name, value);
                });
        restore(snapshotOf(current.session(), effective));
    }

    /// READ ONLY ends with the savepoint after which it was set, even if that is released.
    public void restoreReadOnly(Snapshot atSavepoint) {
        String name = Setting.TRANSACTION_READ_ONLY.sqlName();
        Map<String, String> effective = new TreeMap<>(current.effective());
        effective.compute(name, (_, _) -> atSavepoint.effective().get(name));
        if (!effective.equals(current.effective()))
            restore(snapshotOf(current.session(), effective));
    }

    private void refuseChangeOfMode(SettingDefinition setting) {
        SqlState state = SqlState.ACTIVE_SQL_TRANSACTION;
        if (setting == Setting.TRANSACTION_ISOLATION)
            throw new SqlException(
                    state, "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        if (setting == Setting.TRANSACTION_READ_ONLY && isReadOnly())
            throw new SqlException(
                    state, "transaction read-write mode must be set before any query");
        if (setting == Setting.CONSISTENCY && isLevelFixed())
            throw new SqlException(
                    state,
                    inRoutine.getAsBoolean()
                            ? "a routine reads at the level of its caller, and cannot set capstan.consistency"
                            : "above READ COMMITTED, capstan.consistency must be set before the first query of a transaction");
    }

    private boolean isLevelFixed() {
        return modesFixed && (inRoutine.getAsBoolean() || isolation() != Isolation.READ_COMMITTED);
    }

    private static Snapshot snapshotOf(Map<String, String> session, Map<String, String> effective) {
        if (effective.size() > MAX_SETTINGS)
            throw SqlErrors.of(
                    SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                    "a session can change at most %s settings",
                    MAX_SETTINGS);
        return new Snapshot(
                session, effective, ParsedSettings.of(setting -> valueIn(effective, setting)));
    }

    private static String normalize(String name, String value) {
        // Tokens have a limit of their own.
        if (name.equalsIgnoreCase(Setting.SESSION_TOKEN.sqlName())) return value.strip();
        if (name.length() + value.length() > MAX_SETTING_CHARACTERS)
            throw SqlErrors.of(
                    SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                    "a setting can have at most %s characters",
                    MAX_SETTING_CHARACTERS);
        SettingDefinition setting = Setting.find(name).orElse(null);
        if (setting == null) return value;

        return setting.normalize(value);
    }

    private static String valueIn(Map<String, String> values, Setting setting) {
        return values.getOrDefault(setting.sqlName(), setting.initialValue());
    }

    private static Map<String, String> with(Map<String, String> values, String name, String value) {
        Map<String, String> changed = new TreeMap<>(values);
        changed.put(name, value);
        return changed;
    }

    private static SqlException unknown(String name) {
        return SqlErrors.of(
                        SqlState.UNDEFINED_OBJECT,
                        "unrecognized configuration parameter \"%s\"",
                        name)
                .because(SqlException.Reason.NOT_OF_CATALOG);
    }
}
