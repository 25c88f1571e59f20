package io.capstan.sql.system;

import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.stream.Stream;

/// The tables of `pg_catalog` about kinds of objects that Capstan cannot create. Clients join them
/// to find out that there are none.
final class EmptyTables {
    /// For each table: its name and oid, then the name and type of each column.
    private static final String DEFINITIONS =
            """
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

            pg_extension 3079
              oid oid, extname name, extowner oid, extnamespace oid, extrelocatable bool,
              extversion text, extconfig _oid, extcondition _text

            pg_foreign_data_wrapper 2328
              oid oid, fdwname name, fdwowner oid, fdwhandler oid, fdwvalidator oid,
              fdwacl _aclitem, fdwoptions _text

            pg_foreign_server 1417
              oid oid, srvname name, srvowner oid, srvfdw oid, srvtype text, srvversion text,
              srvacl _aclitem, srvoptions _text

            pg_foreign_table 3118
              ftrelid oid, ftserver oid, ftoptions _text

            pg_largeobject_metadata 2995
              oid oid, lomowner oid, lomacl _aclitem

            pg_matviews 12038
              schemaname name, matviewname name, matviewowner name, tablespace name,
              hasindexes bool, ispopulated bool, definition text

            pg_opfamily 2753
              oid oid, opfmethod oid, opfname name, opfnamespace oid, opfowner oid

            pg_policies 12018
              schemaname name, tablename name, policyname name, permissive text, roles _name,
              cmd text, qual text, with_check text

            pg_policy 3256
              oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles _oid,
              polqual pg_node_tree, polwithcheck pg_node_tree

            pg_prepared_xacts 12090
              transaction xid, gid text, prepared timestamptz, owner name, database name

            pg_publication 6104
              oid oid, pubname name, pubowner oid, puballtables bool, pubinsert bool,
              pubupdate bool, pubdelete bool, pubtruncate bool, pubviaroot bool

            pg_publication_namespace 6237
              oid oid, pnpubid oid, pnnspid oid

            pg_publication_rel 6106
              oid oid, prpubid oid, prrelid oid, prqual pg_node_tree, prattrs int2vector

            pg_range 3541
              rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid,
              rngcanonical regproc, rngsubdiff regproc

            pg_rewrite 2618
              oid oid, rulename name, ev_class oid, ev_type char, ev_enabled char,
              is_instead bool, ev_qual pg_node_tree, ev_action pg_node_tree

            pg_rules 12023
              schemaname name, tablename name, rulename name, definition text

            pg_shdescription 2396
              objoid oid, classoid oid, description text

            pg_statistic_ext 3381
              oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid,
              stxstattarget int4, stxkeys int2vector, stxkind _char, stxexprs pg_node_tree

            pg_subscription 6100
              oid oid, subdbid oid, subname name, subowner oid, subenabled bool, subbinary bool,
              substream bool, subtwophasestate char, subdisableonerr bool, subconninfo text,
              subslotname name, subsynccommit text, subpublications _text

            pg_ts_config 3602
              oid oid, cfgname name, cfgnamespace oid, cfgowner oid, cfgparser oid

            pg_user_mappings 12327
              umid oid, srvid oid, srvname name, umuser oid, usename name, umoptions _text
            """;

    private EmptyTables() {}

    static List<SystemTable<?>> all() {
        return Stream.of(DEFINITIONS.split("\n\n", -1))
                .<SystemTable<?>>map(EmptyTables::table)
                .toList();
    }

    private static SystemTable<?> table(String definition) {
        String[] words = definition.strip().split("[\\s,]+", -1);
        SystemTable.Builder<Object> table =
                SystemTable.inPgCatalog(words[0], Integer.parseInt(words[1]), _ -> Stream.empty());
        for (int i = 2; i < words.length; i += 2) {
            table.nulls(TypeNames.find(words[i + 1]).orElseThrow(), words[i]);
        }
        return table.build();
    }
}
