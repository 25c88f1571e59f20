package io.capstan.sqlstore.change;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.type.SqlType.Field;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// A feed for a receiver that keeps rows by the texts of their keys. Its keys keep their form, and
/// scanned rows have the time of their scan, so the times of a key never fall.
public interface KeyedFeed extends AutoCloseable {
    /// The changes are written one by one as they are read: column names and defaults can make them
    /// many times larger than the stored rows.
    record Batch(Stream<RowChange> changes, Optional<HybridTime> resolved) {}

    /// A feed of the table with this oid that begins with a scan at this time misses nothing.
    record Restart(int oid, HybridTime time) {}

    /// Refuses with a [io.capstan.client.net.CapstanException] what a user may not read now.
    interface Rights {
        void requireTable(String user, String table, HybridTime since);

        /// `known`: a catalog that has the table, which may have been dropped since.
        void requireSqlTable(
                String user, String database, SqlCatalog known, int oid, HybridTime since);
    }

    /// What has arrived. `memory` grants the bytes for large values. Throws once the feed has
    /// ended.
    Batch take(LongPredicate memory);

    /// Present once the feed has delivered all up to a `TRUNCATE` or the like.
    Optional<Restart> restart();

    /// Present once it has delivered all up to the statement that ends it: what that has done.
    Optional<String> endReason();

    /// 0 for a key-value table.
    int oid();

    String cursor();

    /// See [io.capstan.client.net.Feed#hasGoneBack].
    boolean hasGoneBack();

    /// The cursor needs the versions from this time on.
    HybridTime oldestTime();

    /// See [RowChange].
    String source();

    /// Those of the newest definition that it knows; none for a key-value table.
    default List<Field> columns() {
        return List.of();
    }

    void requireReadable(Rights rights, String user, HybridTime since);

    Optional<String> obstacle();

    @Override
    void close();
}
