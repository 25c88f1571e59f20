package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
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
/// the user in the database, and the client's own parameters. If no replica of the stored settings
/// answers, the session opens with a warning. Pools keep it for long, so it tries again.
final class ConnectionDefaults {
    /// An attempt that fails takes seconds, so only a transaction after this pause makes another.
    private static final long RETRY_MICROS = 30_000_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final SessionContext context;

    /// A client accepts no notice before its login has ended.
    private final List<Notice> warnings = new ArrayList<>();

    private long retryAtMicros = NEVER;

    ConnectionDefaults(SessionContext context) {
        this.context = context;
    }

    /// `keyspaces` are all that exist.
    void load(List<Keyspace> keyspaces) {
        retryAtMicros = NEVER;
        List<Entry> shared = read(new StoredSettings(null), keyspaces);
        List<Entry> own = read(new StoredSettings(context.database().name()), keyspaces);
        try {
            context.access()
                    .requireRightToConnect(context.database().name(), DatabaseAccess.in(own));
        } catch (SqlException refusal) {
            retryAtMicros = 0; // A session that is open already is refused each statement.
            throw refusal;
        }
        if (retryAtMicros == NEVER) follow(StoredLocale.in(own));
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
        return retryAtMicros == NEVER && warnings.isEmpty();
    }

    void beforeStatement() {
        if (retryAtMicros != NEVER
                && now() >= retryAtMicros
                && !context.state().isInBlock()
                && context.state().started() == null)
            StoreErrors.run(() -> load(store().keyspacesAtHand()));
        if (warnings.isEmpty()) return;
        warnings.forEach(context.settings()::notice);
        warnings.clear();
    }

    private List<Entry> read(StoredSettings place, List<Keyspace> keyspaces) {
        try {
            return place.existsIn(keyspaces) ? place.readAtHand(store()) : List.of();
        } catch (KvException failure) {
            retryAtMicros = now() + RETRY_MICROS;
            warn(
                    "the settings that ALTER DATABASE or ALTER ROLE has stored in table "
                            + place.keyspace()
                            + " do not apply until one of its replicas answers",
                    failure);
            return List.of();
        }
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

    private KvDatabase store() {
        return context.database().store();
    }

    private long now() {
        return context.functions().clockUnixMicros();
    }
}
