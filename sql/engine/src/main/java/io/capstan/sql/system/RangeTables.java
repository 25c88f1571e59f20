package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.REGPROC;

import io.capstan.sql.type.RangeTypes;
import io.capstan.sql.type.SqlType;

/// What the catalog says about range types.
final class RangeTables {
    private RangeTables() {}

    static SystemTable<?> pgRange() {
        return inPgCatalog("pg_range", 3541, _ -> RangeTypes.builtIn().stream())
                .column("rngtypid", OID, SqlType::oid)
                .column("rngsubtype", OID, type -> RangeTypes.elementOf(type).oid())
                .column("rngmultitypid", OID, type -> RangeTypes.multirangeOf(type).oid())
                .constant("rngcollation", OID, 0)
                .column(
                        "rngsubopc",
                        OID,
                        type -> TypeProperties.operatorClass(RangeTypes.elementOf(type)))
                .constant("rngcanonical", REGPROC, 0)
                .constant("rngsubdiff", REGPROC, 0)
                .build();
    }

    /// `pg_type.typtype` of a built-in type.
    static char typeCode(SqlType type) {
        if (type.category() == 'R') return RangeTypes.isRange(type) ? 'r' : 'm';
        return type.isStorable() ? 'b' : 'p';
    }
}
