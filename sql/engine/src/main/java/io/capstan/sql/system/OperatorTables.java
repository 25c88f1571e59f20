package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.REGPROC;

import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The tables of `pg_catalog` about the built-in operators and casts. Neither is implemented by a
/// function that SQL could name.
final class OperatorTables {
    private record CastInfo(SqlType source, SqlType target, CastContext context, Cast cast) {
        static final List<SqlType> TYPES =
                SqlType.all().stream()
                        .filter(type -> type.isStorable() && !type.isArray())
                        .toList();
        static final List<CastInfo> ALL =
                TYPES.stream()
                        .flatMap(source ->
                                TYPES.stream()
                                        .flatMap(target ->
                                                OperatorTables.cast(source, target).stream()))
                        .toList();

        int oid() {
            // `pg_dump` takes a cast with the oid of a user's object for one that it must create.
            return 1 + TYPES.indexOf(source) * TYPES.size() + TYPES.indexOf(target);
        }
    }

    private OperatorTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgOperator(), pgCast());
    }

    private static SystemTable<?> pgOperator() {
        return inPgCatalog("pg_operator", 2617, FunctionInfo::operators)
                .column("oid", OID, FunctionInfo::oid)
                .column("oprname", NAME, FunctionInfo::name)
                .column("oprnamespace", OID, FunctionInfo::schemaOid)
                .constant("oprowner", OID, Oids.OWNER)
                .column("oprkind", CHAR, row -> isPrefix(row) ? 'l' : 'b')
                .flags(false, "oprcanmerge", "oprcanhash")
                .column("oprleft", OID, row -> isPrefix(row) ? 0 : row.parameterOids().getFirst())
                .column("oprright", OID, row -> row.parameterOids().getLast())
                .column("oprresult", OID, FunctionInfo::resultOid)
                .constant("oprcom", OID, 0)
                .constant("oprnegate", OID, 0)
                .constant("oprcode", REGPROC, 0)
                .constant("oprrest", REGPROC, 0)
                .constant("oprjoin", REGPROC, 0)
                .build();
    }

    private static boolean isPrefix(FunctionInfo operator) {
        return operator.parameterOids().size() == 1;
    }

    private static SystemTable<?> pgCast() {
        return inPgCatalog("pg_cast", 2605, _ -> CastInfo.ALL.stream())
                .column("oid", OID, CastInfo::oid)
                .column("castsource", OID, row -> row.source().oid())
                .column("casttarget", OID, row -> row.target().oid())
                .constant("castfunc", OID, 0)
                .column(
                        "castcontext",
                        CHAR,
                        row -> Character.toLowerCase(row.context().name().charAt(0)))
                .column("castmethod", CHAR, row -> row.cast().keepsValue() ? 'b' : 'f')
                .build();
    }

    /// Leaves out the casts to and from text, which every type has.
    private static Optional<CastInfo> cast(SqlType source, SqlType target) {
        if (source.is(target) || source.isText() != target.isText()) {
            return Optional.empty();
        }
        return Stream.of(CastContext.values())
                .flatMap(context ->
                        Casts.find(source, target, context)
                                .map(cast -> new CastInfo(source, target, context, cast))
                                .stream())
                .findFirst();
    }
}
