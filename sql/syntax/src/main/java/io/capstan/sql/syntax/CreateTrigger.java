package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE TRIGGER.
///
/// @param timing `before`, `after` or `instead`
/// @param events some of `insert`, `update`, `delete` and `truncate`
/// @param columns those after UPDATE OF
public record CreateTrigger(
        String name,
        boolean orReplace,
        String timing,
        List<String> events,
        List<String> columns,
        QualifiedName relation,
        @Nullable Constraint constraint,
        List<Transition> transitions,
        boolean forEachRow,
        @Nullable Expr condition,
        QualifiedName function,
        List<String> arguments)
        implements Ddl.Open {
    /// The clauses of CREATE CONSTRAINT TRIGGER.
    public record Constraint(
            @Nullable QualifiedName referenced, boolean deferrable, boolean initiallyDeferred) {}

    /// One name after REFERENCING.
    public record Transition(boolean isNew, boolean isTable, String name) {}

    @Override
    public String command() {
        return "CREATE TRIGGER";
    }
}
