package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.locality.JournalName;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.table.transaction.CatalogCache;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The databases with which this node's side is alone, or whose replay has not ended. One thread
/// changes it, and every session asks it before each statement.
public final class OpenSides {
    /// One episode of a journal, as sessions use it.
    ///
    /// @param name that of the side
    /// @param catalogVersion the row of that name at the base
    /// @param catalogs the side's own cache, because the node's may be newer than the base
    /// @param ownKeyspaces see [Journal#ownKeyspaces]
    /// @param isSealed whether new transactions must wait for the replay
    public record Episode(
            String name,
            JournalName journal,
            long number,
            HybridTime base,
            @Nullable Bytes catalogVersion,
            CatalogCache catalogs,
            Set<String> ownKeyspaces,
            boolean isSealed) {
        /// For a node that has not seen the episode open, or cannot read its base.
        public static Episode sealed(String name, JournalName journal, JournalHead head) {
            return new Episode(
                    name,
                    journal,
                    head.episode(),
                    head.base(),
                    null,
                    new CatalogCache(),
                    Collections.emptySortedSet(),
                    true);
        }
    }

    private volatile Map<String, Episode> byDatabase = new TreeMap<>();

    /// By the name of a database, whether the node has just started and not yet read its journal.
    private volatile Predicate<String> isUnread = _ -> false;

    public void askWhetherUnread(Predicate<String> keeper) {
        isUnread = keeper;
    }

    /// Until then a session could overlook the side's commits, which the replay would put after its
    /// own.
    public boolean awaitsJournalOf(String database) {
        return isUnread.test(database);
    }

    public boolean isEmpty() {
        return byDatabase.isEmpty();
    }

    public @Nullable Episode of(String database) {
        return byDatabase.get(database);
    }

    public Collection<Episode> all() {
        return byDatabase.values();
    }

    public void put(Episode episode) {
        Map<String, Episode> next = new TreeMap<>(byDatabase);
        next.put(episode.journal().database(), episode);
        byDatabase = next;
    }

    public void removeIf(Predicate<JournalName> hasEnded) {
        if (isEmpty()) return;
        Map<String, Episode> next = new TreeMap<>(byDatabase);
        if (next.values().removeIf(episode -> hasEnded.test(episode.journal()))) byDatabase = next;
    }
}
