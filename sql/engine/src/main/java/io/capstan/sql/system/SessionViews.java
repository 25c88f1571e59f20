package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.REGTYPE;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;

/// The views of `pg_catalog` about prepared statements and the use of sequences.
final class SessionViews {
    private SessionViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgPreparedStatements(),
                sequenceReads("pg_statio_all_sequences", 12_209),
                sequenceReads("pg_statio_user_sequences", 12_218));
    }

    private static SystemTable<?> pgPreparedStatements() {
        return inPgCatalog(
                        "pg_prepared_statements",
                        12_095,
                        objects -> objects.session().preparedStatements().stream())
                .column("name", TEXT, SystemSession.Prepared::name)
                .column("statement", TEXT, SystemSession.Prepared::text)
                .column(
                        "prepare_time",
                        TIMESTAMPTZ,
                        row -> DateTimes.fromUnixMicros(row.createdUnixMicros()))
                .column(
                        "parameter_types",
                        REGTYPE.array(),
                        row -> row.parameterTypes().stream().map(SqlType::oid).toList())
                .column("from_sql", BOOL, SystemSession.Prepared::fromSql)
                .nulls(INT8, "generic_plans", "custom_plans")
                .build();
    }

    private static SystemTable<?> sequenceReads(String name, int oid) {
        return inPgCatalog(name, oid, CatalogObjects::sequences)
                .column("relid", OID, RelationInfo::oid)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("relname", NAME, RelationInfo::name)
                .nulls(INT8, "blks_read", "blks_hit")
                .build();
    }
}
