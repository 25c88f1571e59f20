package io.capstan.sql.system;

import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.stream.Stream;

/// The system tables about kinds of objects that Capstan cannot create. Clients join them to find
/// out that there are none.
final class EmptyTables {
    /// For each table: its name and oid, then the name and type of each column.
    private static final String DEFINITIONS =
            """
            column_options 13501
            table_catalog name, table_schema name, table_name name, column_name name,
            option_name name, option_value varchar

            foreign_data_wrapper_options 13502
            foreign_data_wrapper_catalog name, foreign_data_wrapper_name name, option_name name,
            option_value varchar

            foreign_data_wrappers 13503
            foreign_data_wrapper_catalog name, foreign_data_wrapper_name name,
            authorization_identifier name, library_name varchar,
            foreign_data_wrapper_language varchar

            foreign_server_options 13504
            foreign_server_catalog name, foreign_server_name name, option_name name,
            option_value varchar

            foreign_servers 13505
            foreign_server_catalog name, foreign_server_name name,
            foreign_data_wrapper_catalog name, foreign_data_wrapper_name name,
            foreign_server_type varchar, foreign_server_version varchar,
            authorization_identifier name

            foreign_table_options 13506
            foreign_table_catalog name, foreign_table_schema name, foreign_table_name name,
            option_name name, option_value varchar

            foreign_tables 13507
            foreign_table_catalog name, foreign_table_schema name, foreign_table_name name,
            foreign_server_catalog name, foreign_server_name name

            pg_aggregate 2600
              aggfnoid regproc, aggkind char, aggnumdirectargs int2, aggtransfn regproc,
              aggfinalfn regproc, aggcombinefn regproc, aggserialfn regproc,
              aggdeserialfn regproc, aggmtransfn regproc, aggminvtransfn regproc,
              aggmfinalfn regproc, aggfinalextra bool, aggmfinalextra bool, aggfinalmodify char,
              aggmfinalmodify char, aggsortop oid, aggtranstype oid, aggtransspace int4,
              aggmtranstype oid, aggmtransspace int4, agginitval text, aggminitval text

            pg_amop 2602
              oid oid, amopfamily oid, amoplefttype oid, amoprighttype oid, amopstrategy int2,
              amoppurpose char, amopopr oid, amopmethod oid, amopsortfamily oid

            pg_amproc 2603
              oid oid, amprocfamily oid, amproclefttype oid, amprocrighttype oid, amprocnum int2,
              amproc regproc

            pg_auth_members 1261
              roleid oid, member oid, grantor oid, admin_option bool

            pg_conversion 2607
              oid oid, conname name, connamespace oid, conowner oid, conforencoding int4,
              contoencoding int4, conproc regproc, condefault bool

            pg_default_acl 826
              oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype char, defaclacl _aclitem

            pg_enum 3501
              oid oid, enumtypid oid, enumsortorder float4, enumlabel name

            pg_event_trigger 3466
              oid oid, evtname name, evtevent name, evtowner oid, evtfoid oid, evtenabled char,
              evttags _text

            pg_file_settings 12110
            sourcefile text, sourceline int4, seqno int4, name text, setting text, applied bool,
            error text

            pg_foreign_data_wrapper 2328
              oid oid, fdwname name, fdwowner oid, fdwhandler oid, fdwvalidator oid,
              fdwacl _aclitem, fdwoptions _text

            pg_foreign_server 1417
              oid oid, srvname name, srvowner oid, srvfdw oid, srvtype text, srvversion text,
              srvacl _aclitem, srvoptions _text

            pg_foreign_table 3118
              ftrelid oid, ftserver oid, ftoptions _text

            pg_hba_file_rules 12114
            line_number int4, type text, database _text, user_name _text, address text,
            netmask text, auth_method text, options _text, error text

            pg_init_privs 3394
              objoid oid, classoid oid, objsubid int4, privtype char, initprivs _aclitem

            pg_matviews 12038
              schemaname name, matviewname name, matviewowner name, tablespace name,
              hasindexes bool, ispopulated bool, definition text

            pg_opfamily 2753
              oid oid, opfmethod oid, opfname name, opfnamespace oid, opfowner oid

            pg_parameter_acl 6243
              oid oid, parname text, paracl _aclitem

            pg_policies 12018
              schemaname name, tablename name, policyname name, permissive text, roles _name,
              cmd text, qual text, with_check text

            pg_policy 3256
              oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles _oid,
              polqual pg_node_tree, polwithcheck pg_node_tree

            pg_prepared_xacts 12090
              transaction xid, gid text, prepared timestamptz, owner name, database name

            pg_range 3541
              rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid,
              rngcanonical regproc, rngsubdiff regproc

            pg_replication_origin 6000
              roident oid, roname text

            pg_replication_origin_status 12332
            local_id oid, external_id text, remote_lsn pg_lsn, local_lsn pg_lsn

            pg_rules 12023
              schemaname name, tablename name, rulename name, definition text

            pg_seclabel 3596
              objoid oid, classoid oid, objsubid int4, provider text, label text

            pg_seclabels 12099
              objoid oid, classoid oid, objsubid int4, objtype text, objnamespace oid,
              objname text, provider text, label text

            pg_shdepend 1214
              dbid oid, classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid,
              deptype char

            pg_shdescription 2396
              objoid oid, classoid oid, description text

            pg_shseclabel 3592
              objoid oid, classoid oid, provider text, label text

            pg_stat_progress_analyze 12297
              pid int4, datid oid, datname name, relid oid, phase text, sample_blks_total int8,
              sample_blks_scanned int8, ext_stats_total int8, ext_stats_computed int8,
              child_tables_total int8, child_tables_done int8, current_child_table_relid oid

            pg_stat_progress_basebackup 12317
              pid int4, phase text, backup_total int8, backup_streamed int8,
              tablespaces_total int8, tablespaces_streamed int8

            pg_stat_progress_cluster 12307
              pid int4, datid oid, datname name, relid oid, command text, phase text,
              cluster_index_relid oid, heap_tuples_scanned int8, heap_tuples_written int8,
              heap_blks_total int8, heap_blks_scanned int8, index_rebuild_count int8

            pg_stat_progress_vacuum 12302
              pid int4, datid oid, datname name, relid oid, phase text, heap_blks_total int8,
              heap_blks_scanned int8, heap_blks_vacuumed int8, index_vacuum_count int8,
              max_dead_tuples int8, num_dead_tuples int8

            pg_stat_replication_slots 12262
              slot_name text, spill_txns int8, spill_count int8, spill_bytes int8,
              stream_txns int8, stream_count int8, stream_bytes int8, total_txns int8,
              total_bytes int8, stats_reset timestamptz

            pg_stat_slru 12232
            name text, blks_zeroed int8, blks_hit int8, blks_read int8, blks_written int8,
            blks_exists int8, flushes int8, truncates int8, stats_reset timestamptz

            pg_stat_subscription 12244
              subid oid, subname name, pid int4, relid oid, received_lsn text,
              last_msg_send_time timestamptz, last_msg_receipt_time timestamptz,
              latest_end_lsn text, latest_end_time timestamptz

            pg_stat_subscription_stats 12340
            subid oid, subname name, apply_error_count int8, sync_error_count int8,
            stats_reset timestamptz

            pg_stat_user_functions 12275
              funcid oid, schemaname name, funcname name, calls int8, total_time float8,
              self_time float8

            pg_stat_wal_receiver 12236
              pid int4, status text, receive_start_lsn text, receive_start_tli int4,
              written_lsn text, flushed_lsn text, received_tli int4,
              last_msg_send_time timestamptz, last_msg_receipt_time timestamptz,
              latest_end_lsn text, latest_end_time timestamptz, slot_name text, sender_host text,
              sender_port int4, conninfo text

            pg_stat_xact_user_functions 12280
            funcid oid, schemaname name, funcname name, calls int8, total_time float8,
            self_time float8

            pg_statistic_ext 3381
              oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid,
              stxstattarget int4, stxkeys int2vector, stxkind _char, stxexprs pg_node_tree

            pg_statistic_ext_data 3429
              stxoid oid, stxdinherit bool, stxdndistinct text, stxddependencies text,
              stxdmcv text, stxdexpr text

            pg_stats_ext 12058
              schemaname name, tablename name, statistics_schemaname name, statistics_name name,
              statistics_owner name, attnames _name, exprs _text, kinds _char, inherited bool,
              n_distinct text, dependencies text, most_common_vals _text,
              most_common_val_nulls _bool, most_common_freqs _float8,
              most_common_base_freqs _float8

            pg_subscription 6100
              oid oid, subdbid oid, subname name, subowner oid, subenabled bool, subbinary bool,
              substream bool, subtwophasestate char, subdisableonerr bool, subconninfo text,
              subslotname name, subsynccommit text, subpublications _text

            pg_subscription_rel 6102
              srsubid oid, srrelid oid, srsubstate char, srsublsn text

            pg_transform 3576
              oid oid, trftype oid, trflang oid, trffromsql regproc, trftosql regproc

            pg_ts_config 3602
              oid oid, cfgname name, cfgnamespace oid, cfgowner oid, cfgparser oid

            pg_ts_config_map 3603
              mapcfg oid, maptokentype int4, mapseqno int4, mapdict oid

            pg_ts_dict 3600
              oid oid, dictname name, dictnamespace oid, dictowner oid, dicttemplate oid,
              dictinitoption text

            pg_ts_parser 3601
              oid oid, prsname name, prsnamespace oid, prsstart regproc, prstoken regproc,
              prsend regproc, prsheadline regproc, prslextype regproc

            pg_ts_template 3764
              oid oid, tmplname name, tmplnamespace oid, tmplinit regproc, tmpllexize regproc

            pg_user_mapping 1418
              oid oid, umuser oid, umserver oid, umoptions _text

            pg_user_mappings 12327
              umid oid, srvid oid, srvname name, umuser oid, usename name, umoptions _text

            user_mapping_options 13508
            authorization_identifier name, foreign_server_catalog name, foreign_server_name name,
            option_name name, option_value varchar

            user_mappings 13509
            authorization_identifier name, foreign_server_catalog name, foreign_server_name name
            """;

    private EmptyTables() {}

    static List<SystemTable<?>> all() {
        return Stream.of(DEFINITIONS.split("\n\n", -1))
                .<SystemTable<?>>map(EmptyTables::table)
                .toList();
    }

    private static SystemTable<?> table(String definition) {
        String[] words = definition.strip().split("[\\s,]+", -1);
        int oid = Integer.parseInt(words[1]);
        SystemTable.Builder<Object> table =
                oid > Oids.INFORMATION_SCHEMA
                        ? SystemTable.inInformationSchema(words[0], oid, _ -> Stream.empty())
                        : SystemTable.inPgCatalog(words[0], oid, _ -> Stream.empty());
        for (int i = 2; i < words.length; i += 2) {
            table.nulls(TypeNames.find(words[i + 1]).orElseThrow(), words[i]);
        }
        return table.build();
    }
}
