package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.StoredLocale;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sql.table.transaction.StoredSettings.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Gives a new session the settings that are stored for its database and its user.
///
/// As in PostgreSQL, each of these overrides the ones before it: all roles, the database, the user,
/// the user in the database, and the client's own parameters.
final class ConnectionDefaults {
    private final SessionContext context;

    /// A client accepts no notice before its login has ended.
    private final List<Notice> warnings = new ArrayList<>();

    ConnectionDefaults(SessionContext context) {
        this.context = context;
    }

    /// `keyspaces` are all that exist.
    void load(List<Keyspace> keyspaces, SettingsCopies copies) {
        List<Entry> shared = read(new StoredSettings(null), keyspaces, copies);
        List<Entry> own = read(new StoredSettings(context.database().name()), keyspaces, copies);
        context.access().requireRightToConnect(context.database().name(), DatabaseAccess.in(own));
        follow(StoredLocale.in(own));
        Map<String, String> values = new LinkedHashMap<>();
        for (String role : List.of("", context.activity().user()))
            for (List<Entry> entries : List.of(shared, own))
                for (Entry entry : entries)
                    if (entry.role().equals(role)) values.put(entry.name(), entry.value());
        values.forEach(this::apply);
    }

    /// A statement without tables does not verify the node's catalog, but may compare text.
    private void follow(DatabaseLocale locale) {
        if (!locale.equals(DatabaseLocale.CODE_POINTS))
            context.settings().showLocale(locale.sortLocale(), locale.characterLocale());
        context.database().requireCachedLocale(locale);
    }

    /// Whether [#beforeStatement] has nothing to do.
    boolean areSettled() {
        return warnings.isEmpty();
    }

    void beforeStatement() {
        if (warnings.isEmpty()) return;
        warnings.forEach(context.settings()::notice);
        warnings.clear();
    }

    private List<Entry> read(
            StoredSettings place, List<Keyspace> keyspaces, SettingsCopies copies) {
        return place.existsIn(keyspaces)
                ? copies.newest(place, context.database().store())
                : List.of();
    }

    /// A node of another release may have accepted what this one does not.
    private void apply(String name, String value) {
        try {
            context.settings().setDefault(name, value);
        } catch (SqlException failure) {
            warn("the stored setting " + name + " is ignored", failure);
        }
    }

    private void warn(String message, RuntimeException cause) {
        warnings.add(
                Notice.warning(SqlState.WARNING, message)
                        .withDetail(String.valueOf(cause.getMessage())));
    }
}
