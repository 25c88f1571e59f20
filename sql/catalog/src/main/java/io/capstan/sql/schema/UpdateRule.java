package io.capstan.sql.schema;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.List;

/// Which columns of an available table an UPDATE writes: the table's option `updates`.
public enum UpdateRule {
    /// All that it assigns.
    ASSIGNED,
    /// Those whose values differ from the row that it has read. For ORMs that send whole rows.
    CHANGED,
    /// A table without the option has the rule of release 0.4: [#CHANGED] for a statement that
    /// assigns most columns, and for counters and sets.
    EARLIER;

    public static final String OPTION = "updates";
    private static final String PREFIX = OPTION + "=";

    /// That of new tables, as the catalog has it.
    public static final String DEFAULT = PREFIX + "assigned";

    public static UpdateRule of(TableDefinition table) {
        return in(table.storage().options());
    }

    /// Takes options as `name=value`, and fails for an unknown value.
    public static UpdateRule in(List<String> options) {
        for (String option : options)
            if (option.startsWith(PREFIX)) return named(option.substring(PREFIX.length()));
        return EARLIER;
    }

    private static UpdateRule named(String value) {
        if (value.equalsIgnoreCase("assigned")) return ASSIGNED;
        if (value.equalsIgnoreCase("changed")) return CHANGED;
        throw SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid value for option \"updates\": %s",
                        value)
                .withHint(
                        "Use 'assigned', or 'changed' if an ORM sends all columns with each UPDATE.");
    }

    /// Whether an UPDATE of so many of the `assignable` columns leaves out those that keep their
    /// values.
    public boolean writesOnlyChanges(int assigned, int assignable) {
        return switch (this) {
            case ASSIGNED -> false;
            case CHANGED -> true;
            case EARLIER ->
                    assigned == 2 ? assignable == 2 : assigned > 2 && 2 * assigned > assignable;
        };
    }
}
