package io.capstan.sql.routine;

import io.capstan.sql.binder.Variables;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The variables that are visible at one place of a body: an immutable list from the latest
/// declaration outwards, with a mark where each block begins.
public final class VariableScope {
    /// The variable with which a dotted name begins, and the names of the fields that follow.
    public record Reference(Variable variable, List<String> fields) {}

    private final @Nullable VariableScope outer;
    private final @Nullable String name;

    /// Null where a block begins; `name` is then its label.
    private final @Nullable Variable variable;

    private final Variables.Conflict conflict;

    private VariableScope(
            @Nullable VariableScope outer,
            @Nullable String name,
            @Nullable Variable variable,
            Variables.Conflict conflict) {
        this.outer = outer;
        this.name = name;
        this.variable = variable;
        this.conflict = conflict;
    }

    public static VariableScope of(@Nullable String label, Variables.Conflict conflict) {
        return new VariableScope(null, label, null, conflict);
    }

    public VariableScope block(@Nullable String label) {
        return new VariableScope(this, label, null, conflict);
    }

    public VariableScope with(String alias, Variable declared) {
        return new VariableScope(this, alias, declared, conflict);
    }

    Variables.Conflict conflict() {
        return conflict;
    }

    public boolean isDeclaredInBlock(String wanted) {
        for (VariableScope at = this; at != null && at.variable != null; at = at.outer)
            if (wanted.equals(at.name)) return true;
        return false;
    }

    public @Nullable Reference find(List<String> parts) {
        Variable qualified = null;
        for (VariableScope at = this; at != null; at = at.outer) {
            boolean isFirst = parts.getFirst().equals(at.name);
            if (at.variable == null) {
                if (isFirst && qualified != null)
                    return new Reference(qualified, parts.subList(2, parts.size()));
                qualified = null;
            } else if (isFirst && at.canHave(parts.size() - 1)) {
                return new Reference(at.variable, parts.subList(1, parts.size()));
            } else if (qualified == null
                    && parts.size() > 1
                    && parts.get(1).equals(at.name)
                    && at.canHave(parts.size() - 2)) {
                qualified = at.variable;
            }
        }
        return null;
    }

    private boolean canHave(int fields) {
        return fields == 0 || (variable != null && variable.isRow());
    }
}
