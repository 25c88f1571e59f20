package io.capstan.sql.syntax;

import java.util.Locale;

/// The kinds of catalog objects other than schemas, relations and the parts of tables.
public enum SchemaObjectKind {
    TYPE("pg_type", 1247, Naming.IN_SCHEMA),
    DOMAIN("pg_type", 1247, Naming.IN_SCHEMA),
    COLLATION("pg_collation", 3456, Naming.IN_SCHEMA),
    FUNCTION("pg_proc", 1255, Naming.WITH_ARGUMENTS),
    PROCEDURE("pg_proc", 1255, Naming.WITH_ARGUMENTS),
    AGGREGATE("pg_proc", 1255, Naming.WITH_ARGUMENTS),
    /// Only in statements, where it stands for any of the three before.
    ROUTINE("pg_proc", 1255, Naming.WITH_ARGUMENTS),

    OPERATOR("pg_operator", 2617, Naming.WITH_ARGUMENTS),
    TRIGGER("pg_trigger", 2620, Naming.ON_RELATION),
    POLICY("pg_policy", 3256, Naming.ON_RELATION),
    STATISTICS("pg_statistic_ext", 3381, Naming.IN_SCHEMA),
    EXTENSION("pg_extension", 3079, Naming.IN_DATABASE),
    PUBLICATION("pg_publication", 6104, Naming.IN_DATABASE),
    TEXT_SEARCH_CONFIGURATION("pg_ts_config", 3602, Naming.IN_SCHEMA),
    TEXT_SEARCH_DICTIONARY("pg_ts_dict", 3600, Naming.IN_SCHEMA),
    /// A fact about another object, such as its owner. No statement and no message names it.
    PROPERTY("", 0, Naming.NONE);

    /// Among which objects a name is unique.
    public enum Naming {
        IN_SCHEMA,
        WITH_ARGUMENTS,
        ON_RELATION,
        IN_DATABASE,
        NONE
    }

    private final String systemTable;
    private final int systemTableOid;
    private final Naming naming;

    SchemaObjectKind(String systemTable, int systemTableOid, Naming naming) {
        this.systemTable = systemTable;
        this.systemTableOid = systemTableOid;
        this.naming = naming;
    }

    /// The table of `pg_catalog` that lists such objects. Kinds with the same one share their
    /// names.
    public String systemTable() {
        return systemTable;
    }

    public int systemTableOid() {
        return systemTableOid;
    }

    public Naming naming() {
        return naming;
    }

    /// As in a command tag.
    public String keywords() {
        return name().replace('_', ' ');
    }

    /// As in a message.
    public String noun() {
        return this == STATISTICS ? "statistics object" : keywords().toLowerCase(Locale.ROOT);
    }
}
