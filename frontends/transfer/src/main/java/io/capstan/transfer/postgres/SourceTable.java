package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.commas;

import io.capstan.transfer.postgres.Session.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A table of the source.
///
/// @param name with its schema and without quotes, for people
/// @param hasRows false for a partitioned table: each partition moves as a table of its own
/// @param mayRefuseTruncate whether a foreign key refers to it, or a deferred check can be pending
/// @param columns those that are not generated; a row has their values in this order
/// @param key the indexes in `columns` of a key that is unique after every change; empty if none is
record SourceTable(
        long oid,
        String name,
        String sqlName,
        boolean hasRows,
        boolean mayRefuseTruncate,
        long estimatedRows,
        List<Column> columns,
        List<Column> generated,
        List<Integer> key) {

    record Column(String name, String type, boolean canBeLarge) {
        String sqlName() {
            return SqlText.identifier(name);
        }
    }

    /// A condition on `pg_namespace n`.
    static final String IN_USER_SCHEMA =
            "n.nspname !~ '^pg_' AND n.nspname NOT IN ('information_schema', 'capstan_migration')";

    /// The end of a query for the relations `c` that belong to no extension.
    static final String FROM_RELATIONS =
            """
             FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE NOT EXISTS (SELECT FROM pg_depend
                               WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
              AND
            """
                    + IN_USER_SCHEMA;

    private static final String TABLES =
            """
            SELECT c.oid, n.nspname, c.relname, c.relkind = 'r',
                   c.oid IN (SELECT confrelid FROM pg_constraint
                             UNION SELECT indrelid FROM pg_index WHERE NOT indimmediate),
                   greatest(c.reltuples, 0)::bigint
            """
                    + FROM_RELATIONS
                    + " AND c.relkind IN ('r', 'p') ORDER BY c.relpages DESC, 2, 3";

    private static final String COLUMNS =
            """
            SELECT c.oid, attname, format_type(atttypid, -1), attlen < 0, attgenerated <> '',
                   attnum = ANY (indkey[0:indnkeyatts - 1])
              FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
              LEFT JOIN pg_index ON indrelid = c.oid AND indimmediate AND indisvalid
                   AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END
             WHERE relkind = 'r' ORDER BY c.oid, attnum
            """;

    /// The largest come first.
    static List<SourceTable> readAll(Session source) {
        Map<Long, List<Row>> columns =
                source.query(COLUMNS).stream().collect(Collectors.groupingBy(row -> row.number(0)));
        return source.query(TABLES).stream()
                .map(row -> of(row, columns.getOrDefault(row.number(0), List.of())))
                .toList();
    }

    private static SourceTable of(Row table, List<Row> attributes) {
        List<Column> columns = new ArrayList<>();
        List<Column> generated = new ArrayList<>();
        List<Integer> key = new ArrayList<>();
        for (Row row : attributes) {
            if (row.isTrue(5)) key.add(columns.size());
            (row.isTrue(4) ? generated : columns)
                    .add(new Column(row.text(1), row.text(2), row.isTrue(3)));
        }
        // The source does not send generated values, so they cannot identify a row.
        if (attributes.stream().anyMatch(row -> row.isTrue(4) && row.isTrue(5))) key.clear();
        return new SourceTable(
                table.number(0),
                table.text(1) + "." + table.text(2),
                SqlText.identifier(table.text(1)) + "." + SqlText.identifier(table.text(2)),
                table.isTrue(3),
                table.isTrue(4),
                table.number(5),
                columns,
                generated,
                key);
    }

    static List<SourceTable> withRows(List<SourceTable> tables) {
        return tables.stream().filter(SourceTable::hasRows).toList();
    }

    /// An array of their oids, in SQL.
    static String oids(List<SourceTable> tables) {
        return "'{" + commas(tables, table -> Long.toString(table.oid)) + "}'::oid[]";
    }

    String columnList() {
        return commas(columns, Column::sqlName);
    }

    List<Column> allColumns() {
        return Stream.concat(columns.stream(), generated.stream()).toList();
    }

    String select(List<Column> chosen) {
        return "SELECT "
                + commas(chosen, column -> "stored." + column.sqlName())
                + " FROM ONLY "
                + sqlName
                + " stored";
    }
}
