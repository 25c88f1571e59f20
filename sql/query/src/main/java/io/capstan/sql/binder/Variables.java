package io.capstan.sql.binder;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.Relation;
import java.util.List;
import java.util.Optional;

/// The parameters and variables of the function in which a statement stands.
public interface Variables {
    /// What a name means that is both a variable and a column.
    enum Conflict {
        ERROR,
        USE_VARIABLE,
        USE_COLUMN
    }

    Conflict conflict();

    /// Whether `parts` begins with the name of a variable.
    boolean declares(List<String> parts);

    /// The value of `variable`, `label.variable` or a field of one. `$1` is a name too.
    Expression value(List<String> parts);

    /// A trigger's transition table.
    Optional<Relation> table(String name);
}
