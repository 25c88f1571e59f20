package io.capstan.sql.schema;

import java.util.List;

/// Tells which catalog entries need cluster version 12, because an older node could not read them.
public final class NewFormats {
    /// The oids of the types that columns could have before, without their arrays.
    private static final List<Integer> EARLIER_TYPES =
            List.of(
                    16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 28, 30, 114, 194, 700, 701, 705,
                    1033, 1042, 1043, 1082, 1083, 1114, 1184, 1186, 1700, 2202, 2205, 2206, 2249,
                    2278, 2279, 2950, 3802, 4089, 4096);

    private NewFormats() {}

    public static boolean areUsedBy(CatalogEntry entry) {
        return switch (entry) {
            case SchemaObject _ -> true;
            case TableDefinition table -> anyIsNew(table.columns());
            case ViewDefinition view -> anyIsNew(view.columns());
            case SequenceDefinition _, SchemaDefinition _, ObjectComment _ -> false;
        };
    }

    private static boolean anyIsNew(List<TableColumn> columns) {
        return columns.stream()
                .map(column -> column.type().isArray() ? column.type().element() : column.type())
                .anyMatch(type -> !EARLIER_TYPES.contains(type.oid()) || type.collation() != null);
    }
}
