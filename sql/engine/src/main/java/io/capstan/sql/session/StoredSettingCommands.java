package io.capstan.sql.session;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.session.setting.CatalogSetting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.system.SystemSession.StoredSetting;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.StoredLocale;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sql.table.transaction.StoredSettings.Entry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// SET and RESET within ALTER DATABASE and ALTER ROLE. They are part of the transaction, and apply
/// to sessions that connect after its commit.
record StoredSettingCommands(SessionContext context) {
    private static final String ALL_ROLES = "";

    void run(Command.StoreSetting command) {
        context.requireReadWrite(command.tag());
        CatalogSetting ofCatalog = CatalogSetting.find(writtenName(command)).orElse(null);
        if (ofCatalog != null) {
            set(ofCatalog, command);
            return;
        }
        String role = role(command);
        String database = command.database();
        var place = new StoredSettings(database);
        boolean exists = place.existsIn(store().keyspaces());
        if (!exists && database != null && !KeyspaceNames.BUILT_IN_DATABASES.contains(database))
            throw SqlErrors.of(
                    SqlState.INVALID_CATALOG_NAME, "database \"%s\" does not exist", database);
        requireAccess(role, database);
        String name = name(command);
        String value = name == null ? null : value(command, name);
        if (!exists && value == null) return;
        if (!exists) place.create(store());
        context.policy()
                .ifPresent(policy ->
                        policy.auditSchemaChange(describe(role, database, name, value != null)));
        place.change(context.transaction(), edit(role, name, value));
    }

    private void set(CatalogSetting setting, Command.StoreSetting command) {
        if (command.role() != null
                || command.fromCurrent()
                || !context.database().name().equals(command.database()))
            throw Settings.onlyOfDatabase(setting.sqlName());
        if (setting == CatalogSetting.EARLIER_RULES && !context.access().isSuperuser())
            throw context.access().denial("must be superuser to set " + setting.sqlName());
        context.access().requireDatabaseOwner(context.database().name());
        String value =
                command.change() instanceof Command.Set set
                        ? setting == CatalogSetting.STAMPS
                                ? String.join(",", set.values())
                                : SettingCommands.value(set)
                        : "";
        AccessDdl change =
                switch (setting) {
                    case EARLIER_RULES -> new AccessDdl.SetEarlierRules(isOn(value));
                    case PUBLIC_KEY_VALUE_TABLES ->
                            new AccessDdl.SetPublicKeyValueTables(isOn(value));
                    case ON_PARTITION -> new AccessDdl.SetOnPartition(continues(value));
                    case STAMPS -> new AccessDdl.SetStamps(value);
                };
        var _ = DdlStatements.run(change, context, context.access(), context.settings()::notice);
    }

    private boolean isOn(String value) {
        return !value.isEmpty()
                && (boolean) TextFormat.parse(SqlType.BOOL, value, context.functions());
    }

    private boolean continues(String value) {
        if (value.equalsIgnoreCase(OnPartition.CONTINUE)) return true;
        if (!value.isEmpty() && !value.equalsIgnoreCase(OnPartition.REFUSE))
            throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "invalid value for parameter \"%s\": \"%s\"",
                            OnPartition.SETTING,
                            value)
                    .withHint("Available values: continue, refuse.");
        // No rollback would bring the journals back.
        context.state().requireNoBlock("setting " + OnPartition.SETTING + " to 'refuse'");
        return false;
    }

    private static @Nullable String writtenName(Command.StoreSetting command) {
        return command.change() instanceof Command.Set set
                ? set.name()
                : ((Command.Reset) command.change()).name();
    }

    private String role(Command.StoreSetting command) {
        if (command.role() == null) return ALL_ROLES;
        return command.role().isEmpty() ? context.access().user() : command.role();
    }

    /// Users choose their own settings, and a database's administrators those of the database.
    private void requireAccess(String role, @Nullable String database) {
        SessionAccess access = context.access();
        if (role.equals(access.user())) return;
        if (role.equals(ALL_ROLES) && database != null) access.requireDatabaseOwner(database);
        else if (!access.isSuperuser()
                && (role.equals(ALL_ROLES)
                        || access.roles().isSuperuser(role)
                        || !access.roles().graph().has(access.identity().role(), "createrole")))
            throw access.denial(
                    role.equals(ALL_ROLES)
                            ? "must be superuser to alter settings globally"
                            : "permission denied");
        // Every name can log in to an insecure cluster.
        if (role.equals(DatabaseAccess.ROLE)
                || role.equals(StoredLocale.ROLE)
                || (!role.equals(ALL_ROLES) && context.policy().isPresent()))
            access.roles().graph().require(role);
    }

    /// Null for RESET ALL.
    private static @Nullable String name(Command.StoreSetting command) {
        String name = writtenName(command);
        return name == null ? null : Settings.canonicalName(name);
    }

    /// Null to reset the setting.
    private @Nullable String value(Command.StoreSetting command, String name) {
        if (!(command.change() instanceof Command.Set set)) return null;
        if (set.values().isEmpty() && !command.fromCurrent()) return null;
        String value =
                command.fromCurrent() ? context.settings().get(name) : SettingCommands.value(set);
        context.settings().requireRightToSet(name);
        Settings.requireStorable(name, value);
        return value;
    }

    private static Consumer<List<Entry>> edit(
            String role, @Nullable String name, @Nullable String value) {
        return entries -> {
            if (name == null || value == null) {
                entries.removeIf(entry ->
                        entry.role().equals(role) && (name == null || entry.name().equals(name)));
                return;
            }
            var changed = new Entry(role, name, value);
            entries.replaceAll(
                    old -> old.role().equals(role) && old.name().equals(name) ? changed : old);
            if (!entries.contains(changed)) entries.add(changed);
        };
    }

    /// Without the value, which may be an application's secret.
    private static String describe(
            String role, @Nullable String database, @Nullable String name, boolean sets) {
        String target =
                role.equals(ALL_ROLES) && database != null
                        ? "DATABASE " + database
                        : "ROLE "
                                + (role.equals(ALL_ROLES) ? "ALL" : role)
                                + (database == null ? "" : " IN DATABASE " + database);
        return "ALTER " + target + (sets ? " SET " : " RESET ") + Objects.toString(name, "ALL");
    }

    /// After DROP ROLE, so that a later role of the same name starts without settings.
    void forgetRoles(List<String> roles) {
        for (StoredSettings place : StoredSettings.all(store())) {
            try {
                place.forgetRoles(roles, context.database());
            } catch (KvException failure) {
                String message =
                        "settings of the dropped role may remain in table " + place.keyspace();
                context.settings()
                        .notice(
                                Notice.warning(SqlState.WARNING, message)
                                        .withDetail(String.valueOf(failure.getMessage()))
                                        .withHint("Run DROP ROLE IF EXISTS again later."));
            }
        }
    }

    /// As the transaction sees them.
    List<StoredSetting> all() {
        return list(_ -> true, place -> place.read(context.transaction()));
    }

    /// For `pg_roles`, which must not fail because some database is down. A secure cluster knows
    /// its roles, so only their settings for all databases are of interest.
    List<StoredSetting> atHand() {
        return list(
                place -> place.database() == null || context.policy().isEmpty(),
                place -> {
                    try {
                        return place.readAtHand(store());
                    } catch (KvException _) {
                        return List.of();
                    }
                });
    }

    private List<StoredSetting> list(
            Predicate<StoredSettings> wanted, Function<StoredSettings, List<Entry>> read) {
        List<StoredSetting> all = new ArrayList<>();
        for (StoredSettings place : StoredSettings.all(store())) {
            if (!wanted.test(place)) continue;
            for (Entry entry : read.apply(place))
                if (!entry.role().equals(DatabaseAccess.ROLE)
                        && !entry.role().equals(StoredLocale.ROLE))
                    all.add(
                            new StoredSetting(
                                    Objects.toString(place.database(), ""),
                                    entry.role(),
                                    entry.name() + "=" + entry.value()));
        }
        return all;
    }

    private KvDatabase store() {
        return context.database().store();
    }
}
