package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.RoutineCalls;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.RoutineDdl.Property;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The clauses of CREATE or ALTER that follow the signature of a routine.
final class RoutineClauses {
    private static final List<Property> OF_PROCEDURES =
            List.of(Property.LANGUAGE, Property.BODY, Property.SECURITY_DEFINER);

    private final Map<Property, String> values = new EnumMap<>(Property.class);
    private final List<RoutineDdl.Setting> settings = new ArrayList<>();

    RoutineClauses(List<RoutineDdl.Clause> clauses, boolean isProcedure) {
        for (RoutineDdl.Clause clause : clauses) {
            switch (clause) {
                case RoutineDdl.Setting setting -> settings.add(setting);
                case RoutineDdl.Simple(Property property, String value, int position) -> {
                    if (isProcedure && !OF_PROCEDURES.contains(property))
                        throw new SqlException(
                                        SqlState.INVALID_FUNCTION_DEFINITION,
                                        "invalid attribute in procedure definition")
                                .at(position);
                    if (values.put(property, value) != null)
                        throw new SqlException(
                                        SqlState.SYNTAX_ERROR, "conflicting or redundant options")
                                .at(position);
                }
            }
        }
    }

    Optional<String> get(Property property) {
        return Optional.ofNullable(values.get(property));
    }

    RoutineOptions applyTo(RoutineOptions old, boolean returnsSet, RoutineCalls session) {
        String parallel = get(Property.PARALLEL).orElse(old.parallel());
        if (!List.of("safe", "restricted", "unsafe").contains(parallel))
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
        float rows = estimate(Property.ROWS, old.rows());
        if (!returnsSet && rows > 0)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "ROWS is not applicable when function does not return a set");
        return new RoutineOptions(
                get(Property.VOLATILITY)
                        .map(word -> Volatility.valueOf(word.toUpperCase(Locale.ROOT)))
                        .orElse(old.volatility()),
                flag(Property.STRICT, old.isStrict()),
                flag(Property.SECURITY_DEFINER, old.isSecurityDefiner()),
                flag(Property.LEAKPROOF, old.isLeakproof()),
                parallel,
                estimate(Property.COST, old.cost()),
                rows,
                settings(old.settings(), session));
    }

    private boolean flag(Property property, boolean old) {
        return get(property).map(Boolean::parseBoolean).orElse(old);
    }

    private float estimate(Property property, float old) {
        float value = get(property).map(Float::parseFloat).orElse(old);
        if (value <= 0 && values.containsKey(property))
            throw SqlErrors.of(SqlState.INVALID_PARAMETER_VALUE, "%s must be positive", property);
        return value;
    }

    private List<String> settings(List<String> old, RoutineCalls session) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (String assignment : old)
            byName.put(
                    assignment.substring(0, assignment.indexOf('=')).toLowerCase(Locale.ROOT),
                    assignment);
        for (RoutineDdl.Setting setting : settings) {
            String name =
                    setting.change() instanceof Command.Set set
                            ? set.name()
                            : ((Command.Reset) setting.change()).name();
            if (name == null) byName.clear();
            else if (setting.change() instanceof Command.Set set
                    && (setting.fromCurrent() || !set.values().isEmpty()))
                byName.put(name.toLowerCase(Locale.ROOT), session.assignment(name, set.values()));
            else byName.remove(name.toLowerCase(Locale.ROOT));
        }
        return List.copyOf(byName.values());
    }
}
