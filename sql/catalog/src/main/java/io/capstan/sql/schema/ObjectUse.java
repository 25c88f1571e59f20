package io.capstan.sql.schema;

import io.capstan.sql.type.RowTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/// A part of a relation that uses a type, routine or other object.
///
/// @param id the number of the column, or the oid of the constraint, index or view
/// @param usedColumn 0 unless a view uses this column of a table
public record ObjectUse(int relationOid, Part part, int id, int usedOid, int usedColumn) {
    /// The places in a definition that have a type or an expression.
    public enum Part {
        COLUMN,
        DEFAULT,
        CHECK,
        INDEX,
        VIEW,

        /// The relation itself, through its partition key.
        WHOLE;

        public static Part of(StoredText text) {
            return switch (text.place()) {
                case DEFAULT -> DEFAULT;
                case GENERATED -> COLUMN;
                case CHECK -> CHECK;
                case INDEX -> INDEX;
                case QUERY -> VIEW;
                case PARTITION_KEY,
                        STATISTICS,
                        DOMAIN,
                        TRIGGER,
                        ROW_FILTER,
                        USING,
                        WITH_CHECK,
                        PARAMETER,
                        BODY ->
                        WHOLE;
            };
        }
    }

    /// The uses that any entry records, of the relations and objects that pass the test. All of an
    /// entry that is no relation counts as [Part#WHOLE].
    public static List<ObjectUse> recordedIn(
            CatalogEntry entry, SqlCatalog catalog, IntPredicate isWanted) {
        int oid = entry.oid();
        List<ObjectUse> uses = new ArrayList<>();
        if (entry instanceof SchemaObject object)
            for (SchemaObject.Dependency used : object.dependencies())
                uses.add(new ObjectUse(oid, Part.WHOLE, 0, used.oid(), 0));
        else
            for (TableColumn column : CatalogTypes.columnsOf(entry)) {
                SchemaObject.Dependency.onAll(column.type())
                        .forEach(used ->
                                uses.add(
                                        new ObjectUse(
                                                oid, Part.COLUMN, column.number(), used.oid(), 0)));
                if (column.defaultValue() instanceof ColumnDefault.Value value)
                    uses.add(
                            new ObjectUse(
                                    oid, Part.DEFAULT, column.number(), value.sequenceOid(), 0));
            }
        for (ViewDefinition.Dependency read :
                catalog.storedQuery(oid).map(ViewDefinition::dependencies).orElse(List.of()))
            uses.add(new ObjectUse(oid, Part.VIEW, oid, read.oid(), 0));
        for (StoredText text : StoredText.in(entry, catalog))
            for (int used : text.bindings().objects())
                uses.add(
                        entry instanceof SchemaObject
                                ? new ObjectUse(oid, Part.WHOLE, 0, used, 0)
                                : new ObjectUse(oid, Part.of(text), text.id(), used, 0));
        return uses.stream().filter(use -> isWanted.test(use.usedEntryOid())).distinct().toList();
    }

    /// A row type whose relation is not in the catalog has only its own oid.
    int usedEntryOid() {
        return usedOid < 0 ? RowTypes.relationOid(Integer.toUnsignedLong(usedOid)) : usedOid;
    }
}
