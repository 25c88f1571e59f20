package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import java.util.List;

/// The `pg_stat_*` and `pg_statio_*` views of tables and indexes. Tools use them to list relations.
///
/// Capstan counts nothing per relation, so the figures are NULL. A zero would tell a monitoring
/// query that an index is unused and can be dropped.
final class StatisticsViews {
    private StatisticsViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                tableUse("pg_stat_all_tables", 12_142),
                tableUse("pg_stat_user_tables", 12_161),
                tableReads("pg_statio_all_tables", 12_170),
                tableReads("pg_statio_user_tables", 12_179),
                indexUse("pg_stat_all_indexes", 12_183),
                indexUse("pg_stat_user_indexes", 12_192),
                indexReads("pg_statio_all_indexes", 12_196),
                indexReads("pg_statio_user_indexes", 12_205));
    }

    private static SystemTable<?> tableUse(String name, int oid) {
        return tables(name, oid)
                .nulls(INT8, "seq_scan", "seq_tup_read", "idx_scan", "idx_tup_fetch")
                .nulls(INT8, "n_tup_ins", "n_tup_upd", "n_tup_del", "n_tup_hot_upd")
                .nulls(INT8, "n_live_tup", "n_dead_tup")
                .nulls(INT8, "n_mod_since_analyze", "n_ins_since_vacuum")
                .nulls(TIMESTAMPTZ, "last_vacuum", "last_autovacuum")
                .nulls(TIMESTAMPTZ, "last_analyze", "last_autoanalyze")
                .nulls(INT8, "vacuum_count", "autovacuum_count")
                .nulls(INT8, "analyze_count", "autoanalyze_count")
                .build();
    }

    private static SystemTable<?> tableReads(String name, int oid) {
        return tables(name, oid)
                .nulls(INT8, "heap_blks_read", "heap_blks_hit", "idx_blks_read", "idx_blks_hit")
                .nulls(INT8, "toast_blks_read", "toast_blks_hit", "tidx_blks_read", "tidx_blks_hit")
                .build();
    }

    private static SystemTable<?> indexUse(String name, int oid) {
        return indexes(name, oid).nulls(INT8, "idx_scan", "idx_tup_read", "idx_tup_fetch").build();
    }

    private static SystemTable<?> indexReads(String name, int oid) {
        return indexes(name, oid).nulls(INT8, "idx_blks_read", "idx_blks_hit").build();
    }

    private static SystemTable.Builder<RelationInfo.Table> tables(String name, int oid) {
        return inPgCatalog(name, oid, CatalogObjects::tables)
                .column("relid", OID, RelationInfo::oid)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("relname", NAME, RelationInfo::name);
    }

    private static SystemTable.Builder<RelationInfo.Index> indexes(String name, int oid) {
        return inPgCatalog(name, oid, CatalogObjects::indexes)
                .column("relid", OID, row -> row.table().oid())
                .column("indexrelid", OID, RelationInfo::oid)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("relname", NAME, row -> row.table().name())
                .column("indexrelname", NAME, RelationInfo::name);
    }
}
