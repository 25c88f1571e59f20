package io.capstan.transfer.postgres;

import io.capstan.core.request.RequestLimits;
import io.capstan.transfer.postgres.Session.Row;
import java.util.List;
import java.util.StringJoiner;

/// Finds the source's rows with the longest index keys, for the [SchemaTrial] to insert. PostgreSQL
/// compresses or hashes keys, and the length of Capstan's depends on types and collations, so only
/// the target can tell whether one fits.
final class LongKeys {
    /// No type or collation makes a key eight times as long as its text.
    private static final int HARMLESS_BYTES = RequestLimits.MAX_KEY_BYTES / 8;

    private static final int ROWS_PER_INDEX = 3;
    private static final int MAX_SHOWN_CHARACTERS = 60;

    /// For each index with a value of variable length: an expression for the bytes of its values,
    /// and its condition. A user's function must not run with the rights of whoever migrates, so an
    /// index with one is judged by the columns that it reads.
    private static final String INDEXES =
            """
            SELECT DISTINCT
                   (SELECT string_agg(format('coalesce(octet_length((%s)::text), 0)', part), ' + ') FROM (
                        SELECT pg_get_indexdef(indexrelid, n, false) FROM generate_series(1, indnkeyatts) n
                        WHERE NOT calls_users
                        UNION ALL SELECT quote_ident(attname) FROM pg_attribute
                        WHERE attrelid = indrelid AND (calls_users AND attnum = ANY (reads)
                            OR NOT indisprimary AND attnum IN (SELECT unnest(conkey) FROM pg_constraint
                                                               WHERE conrelid = indrelid AND contype = 'p'))
                   ) parts (part)),
                   coalesce(CASE WHEN NOT calls_users THEN pg_get_expr(indpred, indrelid) END, 'true')
            FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am am ON am.oid = relam, LATERAL (
                SELECT coalesce(bool_or(refclassid::regclass::text IN ('pg_proc', 'pg_operator', 'pg_type')), false),
                       array_agg(refobjsubid::int2) || indkey::int2[]
                FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = indexrelid) uses (calls_users, reads)
            WHERE amname IN ('btree', 'hash') AND indisvalid
              AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (reads) AND attlen < 0)
              AND indrelid =
            """;

    /// `label` tells people which row it is.
    record LongRow(String label, String insert) {}

    private final Session source;

    LongKeys(Session source) {
        this.source = source;
    }

    /// Reads the table once for each such index.
    List<LongRow> of(SourceTable table) {
        return source.query(INDEXES + table.oid()).stream()
                .flatMap(index -> longestRows(table, index.text(0), index.text(1)).stream())
                .distinct()
                .map(row -> new LongRow(label(table, row), insert(table, row)))
                .toList();
    }

    /// Each row has its `ctid` last.
    private List<Row> longestRows(SourceTable table, String bytes, String condition) {
        return source.query(
                "SELECT "
                        + table.columnList()
                        + ", ctid FROM ONLY "
                        + table.sqlName()
                        + " WHERE CASE WHEN "
                        + condition
                        + " THEN "
                        + bytes
                        + " > "
                        + HARMLESS_BYTES
                        + " END ORDER BY "
                        + bytes
                        + " DESC LIMIT "
                        + ROWS_PER_INDEX);
    }

    private static String label(SourceTable table, Row row) {
        String key =
                SqlText.commas(
                        table.key(),
                        place -> table.columns().get(place).name() + " = " + row.text(place));
        return key.isEmpty() || key.length() > MAX_SHOWN_CHARACTERS
                ? "ctid = '" + row.values().getLast() + "'"
                : key;
    }

    private static String insert(SourceTable table, Row row) {
        StringJoiner values = new StringJoiner(", ");
        for (String value : row.values().subList(0, table.columns().size()))
            values.add(value == null ? "NULL" : SqlText.literal(value));
        return "INSERT INTO "
                + table.sqlName()
                + " ("
                + table.columnList()
                + ") OVERRIDING SYSTEM VALUE VALUES ("
                + values
                + ")";
    }
}
