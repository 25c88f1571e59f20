package io.capstan.sql.system;

import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rows of `pg_attribute` for system columns and dropped ones. `pg_dump` insists on a row for
/// every number.
final class HiddenColumns {
    private static final int CID = 29;

    /// For the numbers from -1 downwards.
    private static final List<String> SYSTEM_NAMES =
            List.of("ctid", "xmin", "cmin", "xmax", "cmax", "tableoid");

    private HiddenColumns() {}

    static Stream<AddedRows.Row> all(CatalogObjects objects) {
        return objects.tables()
                .map(RelationInfo.Table::definition)
                .flatMap(table -> Stream.concat(system(table), dropped(table)));
    }

    private static Stream<AddedRows.Row> dropped(TableDefinition table) {
        return IntStream.rangeClosed(1, table.lastColumnNumber())
                .filter(number -> table.position(number) < 0)
                .mapToObj(number ->
                        row(table, number, "........pg.dropped." + number + "........", 0)
                                .with("attisdropped", true));
    }

    private static Stream<AddedRows.Row> system(TableDefinition table) {
        return SYSTEM_NAMES.stream()
                .filter(name -> table.column(name).isEmpty())
                .map(name -> {
                    AddedRows.Row row =
                            row(table, -1 - SYSTEM_NAMES.indexOf(name), name, typeOid(name))
                                    .with("attnotnull", true);
                    return name.equals("ctid")
                            ? row.with("attlen", 6).with("attbyval", false).with("attalign", 's')
                            : row;
                });
    }

    private static int typeOid(String systemColumn) {
        return switch (systemColumn) {
            case "ctid" -> SqlType.TID.oid();
            case "tableoid" -> SqlType.OID.oid();
            case "xmin", "xmax" -> SqlType.XID.oid();
            default -> CID;
        };
    }

    private static AddedRows.Row row(TableDefinition table, int number, String name, int typeOid) {
        return new AddedRows.Row()
                .with("attrelid", table.oid())
                .with("attname", name)
                .with("atttypid", typeOid)
                .with("attstattarget", 0)
                .with("attlen", 4)
                .with("attnum", number)
                .with("attndims", 0)
                .with("atttypmod", -1)
                .with("attbyval", true)
                .with("attalign", 'i')
                .with("attstorage", 'p')
                .with("attcompression", "")
                .with("attnotnull", false)
                .with("atthasdef", false)
                .with("atthasmissing", false)
                .with("attidentity", "")
                .with("attgenerated", "")
                .with("attislocal", true)
                .with("attinhcount", 0)
                .with("attcollation", 0);
    }
}
