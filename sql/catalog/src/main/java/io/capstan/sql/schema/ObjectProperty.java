package io.capstan.sql.schema;

import io.capstan.sql.relation.Bindings;
import java.util.List;

/// A list of words that the catalog keeps about a table or index, outside its definition.
///
/// It is stored as an [ObjectComment] on a column number that no column can have, so it needs no
/// cluster version. A program that does not know it takes no notice of it, and removes it from a
/// table with its next schema change. Use it only for facts whose loss leaves the data safe.
public enum ObjectProperty {
    /// PostgreSQL's storage options, as `name=value`. They have no effect.
    STORAGE_OPTIONS(1),

    /// A word if the table or sequence is `UNLOGGED`. It is as durable as any other.
    UNLOGGED(50),
    /// The oid of the index that `CLUSTER ON` has named.
    CLUSTERED_ON(51),
    /// The letter of `pg_class.relreplident`, and after `i` the oid of the index.
    REPLICA_IDENTITY(52),
    /// What tunes PostgreSQL for a column, as `number name=value`.
    COLUMN_TUNING(53),
    /// What a commit does to a temporary table, unless it keeps the rows.
    ON_COMMIT(54),

    /// The [Bindings] of a view's query, a routine's body or a policy's USING.
    BINDINGS(55),

    /// The [Bindings] of a routine's defaults or a policy's WITH CHECK.
    INPUT_BINDINGS(56),

    /// `on` or `off` for the `EarlierRules` of an object, or of the database under the oid 0.
    EARLIER_RULES(57),
    /// Under the oid 0: `on` or `off` for `PublicKeyValueTables`.
    PUBLIC_KEY_VALUE_TABLES(58),
    /// Under the oid 0: the database's choice for [OnPartition].
    ON_PARTITION(64),
    /// Under the oid 0: the names of the database's [stamps][OnPartition#stamps].
    STAMPS(65),

    /// The table's empty storage id, and the one that a COPY has loaded in its place.
    FILLED_STORAGE(59),

    /// How often the table was truncated while a [Publication] included it, and how often that
    /// restarted its sequences.
    TRUNCATIONS(81),
    /// For each column whose values a change of its type has altered while it was in a key of a
    /// published table: its number, and the storage id that the last such rewrite has filled.
    CONVERTED_KEYS(82),
    /// Under the oid 0: the [WriteCatalogs] of the last commit that had any.
    WRITE_CATALOGS(83),

    /// The [AccessGain]s of one commit. An object can have several such entries.
    ACCESS_GAINS(70),

    /// Under the oid 0: the name and parameter types of a built-in function. The entry is the
    /// parent of its [AccessList].
    BUILT_IN_FUNCTION(71),

    /// Under the oid 0: one [RoleRename].
    ROLE_RENAME(72),

    /// The oids of the foreign keys, from or to the table, that writes to it do not enforce.
    DISABLED_FOREIGN_KEYS(2);

    private static final int FIRST_COLUMN = 1 << 30;

    private final int column;

    ObjectProperty(int number) {
        column = FIRST_COLUMN + number;
    }

    public static boolean isStoredIn(ObjectComment entry) {
        return entry.column() >= FIRST_COLUMN;
    }

    public boolean isIn(ObjectComment entry) {
        return entry.column() == column;
    }

    /// The words; none if the object does not have the property.
    public List<String> of(SqlCatalog catalog, int objectOid) {
        if (catalog.childrenOf(ObjectComment.class, objectOid).isEmpty()) return List.of();
        return entries(catalog, objectOid).stream().flatMap(entry -> entry.text().lines()).toList();
    }

    /// The entry that holds the words, if there is one.
    public List<ObjectComment> entries(SqlCatalog catalog, int objectOid) {
        return catalog.childrenOf(ObjectComment.class, objectOid).stream()
                .filter(entry -> entry.column() == column)
                .toList();
    }

    public ObjectComment entry(int oid, int objectOid, List<String> words) {
        return new ObjectComment(oid, objectOid, column, String.join("\n", words));
    }

    public Bindings bindings(SqlCatalog catalog, int objectOid) {
        return Bindings.read(of(catalog, objectOid).stream().map(Integer::valueOf).toList());
    }
}
