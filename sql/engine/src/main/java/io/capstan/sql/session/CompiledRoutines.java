package io.capstan.sql.session;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.plpgsql.Program;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.RoutineBody;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.SqlBody;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The bodies that a session has compiled, with the plans of their statements. All are forgotten
/// when the catalog changes.
final class CompiledRoutines {
    /// With more bodies, all are compiled anew.
    private static final int MAX_BODIES = 512;

    /// A routine for one list of argument types, or a trigger function for one table.
    record Compiled(
            Specialization routine, RoutineBody body, List<SqlType> argumentTypes, int tableOid) {}

    private final Map<Integer, List<Compiled>> byOid = new LinkedHashMap<>();
    private @Nullable SqlCatalog catalog;
    private int count;
    private final Runnable onForgetting;

    CompiledRoutines(Runnable onForgetting) {
        this.onForgetting = onForgetting;
    }

    Compiled get(
            int oid,
            List<SqlType> argumentTypes,
            SqlType resultType,
            int tableOid,
            RoutineSession session) {
        CatalogNamespace names = session.names();
        if (!names.catalog().equals(catalog) || count == MAX_BODIES) {
            byOid.clear();
            onForgetting.run();
            count = 0;
            catalog = names.catalog();
        }
        List<Compiled> known = byOid.computeIfAbsent(oid, _ -> new ArrayList<>());
        for (Compiled each : known)
            if (each.tableOid() == tableOid
                    && each.argumentTypes().equals(argumentTypes)
                    && Converter.same(each.routine().resultType(), resultType)) return each;
        session.requireThread();
        Specialization routine =
                Specialization.of(definition(oid, names), argumentTypes, resultType, names);
        known.add(new Compiled(routine, compile(routine, session), argumentTypes, tableOid));
        count++;
        return known.getLast();
    }

    static RoutineDefinition definition(int oid, CatalogNamespace names) {
        return names.catalog()
                .object(RoutineDefinition.class, oid)
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_FUNCTION,
                                "function with OID %s does not exist",
                                oid));
    }

    static RoutineBody compile(Specialization routine, RoutineSession session) {
        return routine.definition().body().language() == RoutineDefinition.Language.PLPGSQL
                ? new Program(routine, session)
                : new SqlBody(routine);
    }
}
