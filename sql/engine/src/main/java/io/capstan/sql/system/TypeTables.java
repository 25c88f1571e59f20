package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.ACLITEM;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.FLOAT4;
import static io.capstan.sql.type.SqlType.INT2;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.OIDVECTOR;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;
import static io.capstan.sql.type.SqlType.REGPROC;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;

/// The tables of `pg_catalog` about the built-in types, collations and functions.
final class TypeTables {

    private TypeTables() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgType(),
                CollationInfo.pgCollation(),
                CollationInfo.standardView(),
                pgOpclass(),
                pgProc(),
                pgLanguage());
    }

    private static SystemTable<?> pgType() {
        return inPgCatalog("pg_type", 1247, TypeInfo::all)
                .column("oid", OID, TypeInfo::oid)
                .column("typname", NAME, TypeInfo::name)
                .column("typnamespace", OID, row -> row.schema().oid())
                .constant("typowner", OID, Oids.OWNER)
                .column("typlen", INT2, row -> row.type().length())
                .column("typbyval", BOOL, row -> TypeProperties.passedByValue(row.type()))
                .column("typtype", CHAR, TypeInfo::kindCode)
                .column("typcategory", CHAR, row -> row.type().category())
                .column(
                        "typispreferred",
                        BOOL,
                        row -> row.type().isPreferred() && !row.type().isDomain())
                .flags(true, "typisdefined")
                .column("typdelim", CHAR, row -> row.type().kind().delimiter())
                .column("typrelid", OID, TypeInfo::relationOid)
                .constant("typsubscript", REGPROC, 0)
                .column("typelem", OID, TypeInfo::elementOid)
                .column("typarray", OID, TypeInfo::arrayOid)
                .column("typinput", REGPROC, row -> FunctionInfo.codecOid(row.type(), "in"))
                .column("typoutput", REGPROC, row -> FunctionInfo.codecOid(row.type(), "out"))
                .column("typreceive", REGPROC, row -> FunctionInfo.codecOid(row.type(), "recv"))
                .column("typsend", REGPROC, row -> FunctionInfo.codecOid(row.type(), "send"))
                .constant("typmodin", REGPROC, 0)
                .constant("typmodout", REGPROC, 0)
                .constant("typanalyze", REGPROC, 0)
                .column("typalign", CHAR, row -> TypeProperties.alignment(row.type()))
                .column("typstorage", CHAR, row -> TypeProperties.storage(row.type()))
                .column(
                        "typnotnull",
                        BOOL,
                        row -> row.domain().map(DomainDefinition::notNull).orElse(false))
                .column(
                        "typbasetype",
                        OID,
                        row -> row.type().isDomain() ? row.underlying().oid() : 0)
                .column("typtypmod", INT4, row -> row.underlying().type().typmod())
                .column(
                        "typndims",
                        INT4,
                        row -> row.type().isDomain() && row.underlying().type().isArray() ? 1 : 0)
                .column("typcollation", OID, row -> TypeProperties.collation(row.type()))
                .column("typdefaultbin", PG_NODE_TREE, TypeInfo::defaultSql)
                .lookup("typdefault", TEXT, UserTypeTables::defaultText)
                .nulls(ACLITEM.array(), "typacl")
                .build();
    }

    private static SystemTable<?> pgOpclass() {
        return inPgCatalog(
                        "pg_opclass",
                        2616,
                        _ -> SqlType.all().stream().filter(KeyEncoding::supports))
                .column("oid", OID, TypeProperties::operatorClass)
                .constant("opcmethod", OID, Oids.BTREE)
                .column("opcname", NAME, type -> type.name() + "_ops")
                .constant("opcnamespace", OID, Oids.PG_CATALOG)
                .constant("opcowner", OID, Oids.OWNER)
                .constant("opcfamily", OID, 0)
                .column("opcintype", OID, SqlType::oid)
                .flags(true, "opcdefault")
                .constant("opckeytype", OID, 0)
                .build();
    }

    private static SystemTable<?> pgProc() {
        return inPgCatalog("pg_proc", 1255, FunctionInfo::all)
                .column("oid", OID, FunctionInfo::oid)
                .column("proname", NAME, FunctionInfo::name)
                .column("pronamespace", OID, FunctionInfo::schemaOid)
                .constant("proowner", OID, Oids.OWNER)
                .constant("prolang", OID, Oids.INTERNAL_LANGUAGE)
                .constant("procost", FLOAT4, 1f)
                .constant("prorows", FLOAT4, 0f)
                .column(
                        "provariadic",
                        OID,
                        row -> row.signature().isVariadic() ? row.parameterOids().getLast() : 0)
                .constant("prosupport", REGPROC, 0)
                .column("prokind", CHAR, FunctionInfo::kindCode)
                .flags(false, "prosecdef", "proleakproof")
                .column("proisstrict", BOOL, FunctionInfo::strict)
                .column("proretset", BOOL, row -> row.kind() == FunctionKind.SET_RETURNING)
                .column("provolatile", CHAR, FunctionInfo::volatilityCode)
                .constant("proparallel", CHAR, 'u')
                .column("pronargs", INT2, row -> row.parameterOids().size())
                .column(
                        "pronargdefaults",
                        INT2,
                        row -> row.parameterOids().size() - row.signature().requiredCount())
                .column("prorettype", OID, FunctionInfo::resultOid)
                .column("proargtypes", OIDVECTOR, FunctionInfo::parameterOids)
                .nulls(OID.array(), "proallargtypes")
                .nulls(CHAR.array(), "proargmodes")
                .nulls(TEXT.array(), "proargnames")
                .nulls(PG_NODE_TREE, "proargdefaults")
                .nulls(OID.array(), "protrftypes")
                .column("prosrc", TEXT, FunctionInfo::name)
                .nulls(TEXT, "probin")
                .nulls(PG_NODE_TREE, "prosqlbody")
                .nulls(TEXT.array(), "proconfig")
                .nulls(ACLITEM.array(), "proacl")
                .build();
    }

    private static SystemTable<?> pgLanguage() {
        record Language(int oid, String name) {}
        return inPgCatalog(
                        "pg_language",
                        2612,
                        _ ->
                                Stream.of(
                                        new Language(Oids.INTERNAL_LANGUAGE, "internal"),
                                        new Language(RoutineTables.SQL_LANGUAGE, "sql"),
                                        new Language(RoutineTables.PLPGSQL_LANGUAGE, "plpgsql")))
                .column("oid", OID, Language::oid)
                .column("lanname", NAME, Language::name)
                .constant("lanowner", OID, Oids.OWNER)
                .column("lanispl", BOOL, row -> row.oid() == RoutineTables.PLPGSQL_LANGUAGE)
                .column("lanpltrusted", BOOL, row -> row.oid() != Oids.INTERNAL_LANGUAGE)
                .constant("lanplcallfoid", OID, 0)
                .constant("laninline", OID, 0)
                .constant("lanvalidator", OID, 0)
                .nulls(ACLITEM.array(), "lanacl")
                .build();
    }
}
