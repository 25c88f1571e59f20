package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.ACLITEM;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.REGPROC;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.XID;

import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.system.SystemSession.Setting;
import io.capstan.sql.system.SystemSession.StoredSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables of `pg_catalog` about databases, roles, settings and storage.
final class ServerTables {
    /// PostgreSQL's number for the only encoding.
    static final int UTF8 = 6;

    private ServerTables() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgDatabase(),
                pgSettings(),
                pgDbRoleSetting(),
                pgTablespace(),
                pgAm(),
                ActivityView.table(),
                LocksView.table());
    }

    /// Databases are known by name only, so the oid is derived from the name. The empty name, which
    /// stands for all databases or roles, gets 0.
    static int databaseOid(String name) {
        return name.hashCode() & Integer.MAX_VALUE;
    }

    static int roleOid(CatalogObjects objects, String name) {
        return RoleGraph.oid(objects.session().access().roles().stored(name));
    }

    private static SystemTable<?> pgDatabase() {
        return inPgCatalog("pg_database", 1262, objects -> objects.session().databases().stream())
                .column("oid", OID, ServerTables::databaseOid)
                .column("datname", NAME, name -> name)
                .constant("datdba", OID, Oids.OWNER)
                .constant("encoding", INT4, UTF8)
                .lookup("datlocprovider", CHAR, ofLocale(DatabaseLocale::provider))
                .flags(false, "datistemplate")
                .flags(true, "datallowconn")
                .constant("datconnlimit", INT4, -1)
                .constant("datfrozenxid", XID, 0)
                .constant("datminmxid", XID, 0)
                .constant("dattablespace", OID, Oids.DEFAULT_TABLESPACE)
                .lookup("datcollate", TEXT, ofLocale(DatabaseLocale::sortLocale))
                .lookup("datctype", TEXT, ofLocale(DatabaseLocale::characterLocale))
                .lookup(
                        "daticulocale",
                        TEXT,
                        ofLocale(
                                locale -> locale.icuLocale().isEmpty() ? null : locale.icuLocale()))
                .nulls(TEXT, "datcollversion")
                .nulls(ACLITEM.array(), "datacl")
                .build();
    }

    private static BiFunction<CatalogObjects, String, @Nullable Object> ofLocale(
            Function<DatabaseLocale, @Nullable Object> getter) {
        return (objects, database) -> {
            DatabaseLocale locale = objects.session().localeOf(database).orElse(null);
            return locale == null ? null : getter.apply(locale);
        };
    }

    private record Scope(String database, String role) {}

    private static Map<Scope, List<String>> byScope(List<StoredSetting> settings) {
        Map<Scope, List<String>> groups = new LinkedHashMap<>();
        for (StoredSetting setting : settings)
            groups.computeIfAbsent(
                            new Scope(setting.database(), setting.role()), _ -> new ArrayList<>())
                    .add(setting.assignment());
        return groups;
    }

    private static SystemTable<?> pgDbRoleSetting() {
        return inPgCatalog(
                        "pg_db_role_setting",
                        2964,
                        objects -> byScope(objects.session().storedSettings()).entrySet().stream())
                .column("setdatabase", OID, row -> databaseOid(row.getKey().database()))
                .lookup("setrole", OID, (objects, row) -> roleOid(objects, row.getKey().role()))
                .column("setconfig", TEXT.array(), Map.Entry::getValue)
                .build();
    }

    private static SystemTable<?> pgSettings() {
        return inPgCatalog("pg_settings", 12_104, objects -> objects.session().settings().stream())
                .column("name", TEXT, Setting::name)
                .column("setting", TEXT, Setting::value)
                .column("unit", TEXT, Setting::unit)
                .nulls(TEXT, "category")
                .column("short_desc", TEXT, Setting::description)
                .nulls(TEXT, "extra_desc")
                .column("context", TEXT, row -> row.accepted().isReadOnly() ? "internal" : "user")
                .column("vartype", TEXT, row -> row.accepted().typeName())
                .column("source", TEXT, Setting::source)
                .column(
                        "min_val",
                        TEXT,
                        row -> row.accepted().bounds().stream().findFirst().orElse(null))
                .column(
                        "max_val",
                        TEXT,
                        row -> row.accepted().bounds().stream().skip(1).findFirst().orElse(null))
                .column(
                        "enumvals",
                        TEXT.array(),
                        row -> row.accepted().choices().isEmpty() ? null : row.accepted().choices())
                .column("boot_val", TEXT, Setting::initialValue)
                .column("reset_val", TEXT, Setting::resetValue)
                .nulls(TEXT, "sourcefile")
                .nulls(INT4, "sourceline")
                .flags(false, "pending_restart")
                .build();
    }

    private static SystemTable<?> pgTablespace() {
        return inPgCatalog("pg_tablespace", 1213, _ -> Stream.of("pg_default"))
                .constant("oid", OID, Oids.DEFAULT_TABLESPACE)
                .column("spcname", NAME, name -> name)
                .constant("spcowner", OID, Oids.OWNER)
                .nulls(ACLITEM.array(), "spcacl")
                .nulls(TEXT.array(), "spcoptions")
                .build();
    }

    /// Clients take these two names to mean an ordinary table and an ordered index.
    private static SystemTable<?> pgAm() {
        return inPgCatalog("pg_am", 2601, _ -> Stream.of(Oids.HEAP, Oids.BTREE))
                .column("oid", OID, oid -> oid)
                .column("amname", NAME, oid -> oid == Oids.HEAP ? "heap" : "btree")
                .constant("amhandler", REGPROC, 0)
                .column("amtype", CHAR, oid -> oid == Oids.HEAP ? 't' : 'i')
                .build();
    }
}
