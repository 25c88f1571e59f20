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
/// the user in the database, and the client's own parameters.
///
/// A session that got them without their leader reads them again once that answers, and ends if
/// they differ.
final class ConnectionDefaults {
    /// A distant leader answers, but never at once. After so many reads the session trusts a
    /// replica, so that its statements do not keep waiting.
    private static final int MAX_COMPARISONS = 3;

    private record Reading(List<Entry> shared, List<Entry> own, List<String> staleKeyspaces) {}

    private final SessionContext context;

    /// A client accepts no notice before its login has ended.
    private final List<Notice> warnings = new ArrayList<>();

    private final SettingsCopies copies;
    private int comparisons;
    private Map<String, String> applied = new LinkedHashMap<>();

    /// The keyspaces whose leaders did not answer the last read.
    private List<String> unconfirmed = List.of();

    ConnectionDefaults(SessionContext context, SettingsCopies copies) {
        this.context = context;
        this.copies = copies;
    }

    /// `keyspaces` are all that exist.
    void load(List<Keyspace> keyspaces) {
        Reading found = read(keyspaces);
        requireRightToConnect(found);
        follow(StoredLocale.in(found.own));
        applied = valuesIn(found);
        applied.forEach(this::apply);
        unconfirmed = found.staleKeyspaces;
    }

    /// Once true, it stays true.
    boolean areConfirmed() {
        return unconfirmed.isEmpty();
    }

    /// Call it before a statement runs. While the node is cut off it reads nothing.
    void confirm() {
        if (areConfirmed() || context.routines().isRunning() || context.side().isTentative())
            return;
        KvDatabase store = context.database().store();
        for (String keyspace : unconfirmed)
            if (store.replicas().seeksLeader(keyspace) || store.replicas().isCutOff(keyspace))
                return;
        context.deadline().requireThread();
        try {
            compareWith(read(store.keyspacesAtHand()));
        } catch (KvException _) {
            unconfirmed.forEach(store.replicas()::seekLeader);
        }
    }

    private void compareWith(Reading found) {
        if (!valuesIn(found).equals(applied) || !mayConnect(found))
            throw new SqlException(
                    SqlState.ADMIN_SHUTDOWN,
                    "terminating connection because it began with outdated settings or privileges");
        unconfirmed = ++comparisons < MAX_COMPARISONS ? found.staleKeyspaces : List.of();
    }

    private boolean mayConnect(Reading found) {
        try {
            requireRightToConnect(found);
            return true;
        } catch (SqlException error) {
            if (error.state() != SqlState.INSUFFICIENT_PRIVILEGE) throw error;
            return false;
        }
    }

    private void requireRightToConnect(Reading found) {
        context.access()
                .requireRightToConnect(context.database().name(), DatabaseAccess.in(found.own));
    }

    private Map<String, String> valuesIn(Reading found) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String role : List.of("", context.activity().user()))
            for (List<Entry> entries : List.of(found.shared, found.own))
                for (Entry entry : entries)
                    if (entry.role().equals(role)) values.put(entry.name(), entry.value());
        return values;
    }

    /// A statement without tables does not verify the node's catalog, but may compare text.
    private void follow(DatabaseLocale locale) {
        if (!locale.equals(DatabaseLocale.CODE_POINTS))
            context.settings().showLocale(locale.sortLocale(), locale.characterLocale());
        context.database().requireCachedLocale(locale);
    }

    /// Whether [#beforeStatement] has nothing to do.
    boolean areSettled() {
        return warnings.isEmpty() && areConfirmed();
    }

    void beforeStatement() {
        confirm();
        if (warnings.isEmpty()) return;
        warnings.forEach(context.settings()::notice);
        warnings.clear();
    }

    private Reading read(List<Keyspace> keyspaces) {
        List<String> stale = new ArrayList<>();
        List<Entry> shared = read(new StoredSettings(null), keyspaces, stale);
        List<Entry> own = read(new StoredSettings(context.database().name()), keyspaces, stale);
        stale.forEach(context.database().store().replicas()::seekLeader);
        return new Reading(shared, own, stale);
    }

    private List<Entry> read(StoredSettings place, List<Keyspace> keyspaces, List<String> stale) {
        return place.existsIn(keyspaces)
                ? copies.newest(
                        place, context.database().store(), () -> stale.add(place.keyspace()))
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
