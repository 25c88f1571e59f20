package io.capstan.sql.store;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.locality.JournalName;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Set;

/// The parts of a cluster that can each go on alone with a database: its regions, or else its
/// nodes.
public interface KvSides {
    /// For a store with one copy of its rows.
    KvSides NONE =
            new KvSides() {
                @Override
                public List<Side> of(String database, Consistency level) {
                    return List.of();
                }

                @Override
                public void createJournals(String database) {
                    throw unsupported();
                }

                @Override
                public HybridTime resolvedTime(String keyspace) {
                    throw unsupported();
                }

                @Override
                public Set<String> ledWithin(JournalName journal) {
                    throw unsupported();
                }

                @Override
                public List<String> without(String database, String keyspace) {
                    return List.of();
                }

                private static KvException unsupported() {
                    return new KvException(KvException.Kind.UNSUPPORTED, "this store has no sides");
                }
            };

    /// One that has a journal.
    ///
    /// @param name `n3`, or `region=eu`
    /// @param missingShards how many shards of the database have no replica there
    record Side(String name, JournalName journal, int missingShards) {}

    /// Those that have a journal.
    List<Side> of(String database, Consistency level);

    /// The names of those that lack a shard of this keyspace, or will once its replicas have moved
    /// into its placement.
    List<String> without(String database, String keyspace);

    /// Gives each side a journal unless it has one. Fails, with the remedy, unless each side has a
    /// replica of every shard. Not transactional.
    void createJournals(String database);

    /// The latest time at which the replicas within reach can show the whole keyspace.
    HybridTime resolvedTime(String keyspace);

    /// The keyspaces of the database with a shard whose majority lies in the journal's side. It
    /// needs no majority itself.
    Set<String> ledWithin(JournalName journal);
}
