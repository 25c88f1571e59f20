package io.capstan.sql.schema;

import java.util.List;

/// A list of words that the catalog keeps about a table or index, outside its definition.
///
/// It is stored as an [ObjectComment] on a column number that no column can have, so it needs no
/// cluster version. A program that does not know it takes no notice of it, and removes it from a
/// table with its next schema change. Use it only for facts whose loss leaves the data safe.
public enum ObjectProperty {
    /// PostgreSQL's storage options, as `name=value`. They have no effect.
    STORAGE_OPTIONS(1),

    /// The oids of the foreign keys, from or to the table, that writes to it do not enforce.
    DISABLED_FOREIGN_KEYS(2);

    private static final int FIRST_COLUMN = 1 << 30;

    private final int column;

    ObjectProperty(int number) {
        column = FIRST_COLUMN + number;
    }

    static boolean isStoredIn(ObjectComment entry) {
        return entry.column() >= FIRST_COLUMN;
    }

    /// The words; none if the object does not have the property.
    public List<String> of(SqlCatalog catalog, int objectOid) {
        return entries(catalog, objectOid).stream().flatMap(entry -> entry.text().lines()).toList();
    }

    /// The entry that holds the words, if there is one.
    public List<ObjectComment> entries(SqlCatalog catalog, int objectOid) {
        return catalog.propertiesOf(objectOid).stream()
                .filter(entry -> entry.column() == column)
                .toList();
    }

    public ObjectComment entry(int oid, int objectOid, List<String> words) {
        return new ObjectComment(oid, objectOid, column, String.join("\n", words));
    }
}
