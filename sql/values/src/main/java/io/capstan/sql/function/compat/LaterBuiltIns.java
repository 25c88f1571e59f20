package io.capstan.sql.function.compat;

import io.capstan.core.format.Feature;
import io.capstan.sql.function.Signature;
import io.capstan.sql.type.TypeNames;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The built-in objects that release 0.3 lacked. Users may have made their own under these names,
/// which a name without a schema then finds first. `LaterBuiltInsTest` fails if a new one is
/// missing here.
public final class LaterBuiltIns {
    /// With its parameters if 0.3 had other functions of that name.
    private static final Set<String> FUNCTIONS =
            words(
                    """
                    _pg_char_max_length _pg_char_octet_length _pg_datetime_precision
                    _pg_index_position _pg_interval_type _pg_numeric_precision
                    _pg_numeric_precision_radix _pg_numeric_scale _pg_truetypid _pg_truetypmod
                    age(xid) capstan_changes capstan_last_read capstan_saga capstan_start_saga
                    has_parameter_privilege hashtextextended lo_close lo_creat lo_create
                    lo_from_bytea lo_get lo_lseek lo_lseek64 lo_open lo_put lo_tell lo_tell64
                    lo_truncate lo_truncate64 lo_unlink loread lowrite max(pg_lsn) min(pg_lsn)
                    mxid_age nameconcatoid pg_current_wal_flush_lsn pg_current_wal_insert_lsn
                    pg_current_wal_lsn pg_last_wal_receive_lsn pg_last_wal_replay_lsn
                    pg_last_xact_replay_timestamp pg_ls_archive_statusdir pg_ls_waldir
                    pg_relation_filenode pg_relation_filepath pg_relation_size(regclass,text)
                    pg_size_pretty(int2) pg_size_pretty(int4) pg_size_pretty(numeric)
                    pg_tablespace_size pg_wal_lsn_diff to_regoper to_regoperator xml_is_document
                    xml_is_well_formed xml_is_well_formed_content xml_is_well_formed_document
                    xmlparse xmlserialize
                    """);

    /// Those that release 0.4 lacked too.
    private static final Set<String> FUNCTIONS_OF_0_5 =
            words(
                    """
                    capstan_advise capstan_conflicts capstan_recount capstan_shares
                    pg_available_extension_versions pg_available_extensions pg_stat_get_analyze_count
                    pg_stat_get_autoanalyze_count pg_stat_get_dead_tuples pg_stat_get_last_analyze_time
                    pg_stat_get_last_autoanalyze_time pg_stat_get_last_autovacuum_time
                    pg_stat_get_last_vacuum_time pg_stat_get_live_tuples pg_stat_get_mod_since_analyze
                    pg_stat_get_numscans pg_stat_get_tuples_deleted pg_stat_get_tuples_inserted
                    pg_stat_get_tuples_updated
                    """);

    /// Those that release 0.5 lacked too.
    private static final Set<String> FUNCTIONS_OF_0_6 =
            words(
                    """
                    capstan_advise_schema capstan_apply capstan_discard capstan_held_rows
                    capstan_held_statements capstan_is_tentative capstan_remove_side capstan_retry
                    pg_create_logical_replication_slot pg_create_physical_replication_slot
                    pg_drop_replication_slot pg_logical_slot_get_binary_changes
                    pg_logical_slot_peek_binary_changes pg_replication_slot_advance
                    pg_get_publication_tables
                    """);

    private static final Set<String> RELATIONS =
            words(
                    """
                    capstan_batch_runs capstan_sagas capstan_sides capstan_tentative
                    column_options foreign_data_wrapper_options
                    foreign_data_wrappers foreign_server_options foreign_servers
                    foreign_table_options foreign_tables pg_file_settings pg_hba_file_rules
                    pg_replication_origin_status pg_stat_archiver pg_stat_bgwriter
                    pg_stat_database_conflicts pg_stat_slru pg_stat_ssl pg_stat_subscription_stats
                    pg_stat_sys_indexes pg_stat_sys_tables pg_stat_wal pg_stat_xact_all_tables
                    pg_stat_xact_user_functions pg_stat_xact_user_tables pg_statio_sys_indexes
                    pg_statio_sys_tables user_mapping_options user_mappings
                    """);

    private LaterBuiltIns() {}

    public static boolean hasFunction(Signature builtIn) {
        return hasAllFunctions(builtIn.name())
                || FUNCTIONS.contains(
                        builtIn.parameters().stream()
                                .map(parameter -> parameter.type().asType().name())
                                .collect(Collectors.joining(",", builtIn.name() + "(", ")")));
    }

    public static boolean hasAllFunctions(String name) {
        return FUNCTIONS.contains(name)
                || FUNCTIONS_OF_0_5.contains(name)
                || FUNCTIONS_OF_0_6.contains(name);
    }

    /// What a stored definition with this later function needs.
    public static Feature featureOf(String function) {
        if (FUNCTIONS_OF_0_6.contains(function)) return Feature.FUNCTIONS_OF_0_6;
        return FUNCTIONS_OF_0_5.contains(function)
                ? Feature.STATISTICS_FUNCTIONS
                : Feature.LATER_FUNCTIONS;
    }

    public static boolean hasRelation(String name) {
        return RELATIONS.contains(name);
    }

    public static boolean hasType(String name) {
        return TypeNames.find(name).filter(type -> type.kind().isLaterBuiltIn()).isPresent();
    }

    private static Set<String> words(String text) {
        return Collections.unmodifiableSet(
                new LinkedHashSet<>(List.of(text.strip().split("\\s+"))));
    }
}
