package io.capstan.sql.routine;

import io.capstan.core.version.Conflict;
import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// SQL in the body of a function. It is bound when it first runs, and again when the names or the
/// type of a record that it uses have changed.
public abstract sealed class Embedded permits EmbeddedStatement, EmbeddedExpression {
    private record Assumption(Variable variable, SqlType type) {}

    private final String text;
    private final VariableScope scope;
    private final @Nullable String contextLabel;
    private final List<Assumption> assumptions = new ArrayList<>();
    private @Nullable CatalogNamespace boundFor;

    /// `contextLabel` comes before the text in an error's CONTEXT; without it there is no such
    /// line.
    Embedded(String text, VariableScope scope, @Nullable String contextLabel) {
        this.text = text;
        this.scope = scope;
        this.contextLabel = contextLabel;
    }

    public String text() {
        return text;
    }

    String description() {
        return contextLabel + " \"" + text + '"';
    }

    boolean hasDescription() {
        return contextLabel != null;
    }

    boolean isBoundFor(Frame frame) {
        if (!frame.session().names().equals(boundFor)) return false;
        for (int i = 0; i < assumptions.size(); i++) {
            Assumption assumed = assumptions.get(i);
            if (!Converter.same(assumed.type(), frame.typeOf(assumed.variable()))) return false;
        }
        return true;
    }

    /// Binds with the variables as they are in `frame`.
    public <T extends @Nullable Object> T bind(Frame frame, Function<Variables, T> binding) {
        frame.session().requireThread();
        boundFor = null;
        assumptions.clear();
        T bound = binding.apply(new FrameVariables(frame));
        boundFor = frame.session().names();
        return bound;
    }

    /// An error that points into the text shows that text; any other gets a line of CONTEXT.
    SqlException located(SqlException error, int prefixLength) {
        if (error.position() != SqlException.NO_POSITION)
            return error.inInternalQuery(text, prefixLength);
        return hasDescription() ? error.addContext(description()) : error;
    }

    private final class FrameVariables implements Variables {
        private final Frame frame;

        FrameVariables(Frame frame) {
            this.frame = frame;
        }

        @Override
        public Conflict conflict() {
            return scope.conflict();
        }

        @Override
        public boolean declares(List<String> parts) {
            return scope.find(parts) != null;
        }

        @Override
        public Expression value(List<String> parts) {
            VariableScope.Reference reference = Objects.requireNonNull(scope.find(parts));
            Variable variable = reference.variable();
            SqlType type = frame.typeOf(variable);
            if (variable.isRecord()) assumptions.add(new Assumption(variable, type));
            Optional<Expression> systemColumn = TriggerColumns.find(scope, reference, type);
            if (systemColumn.isPresent()) return systemColumn.get();
            Expression value = new Parameter(variable.slot() + 1, type);
            for (String field : reference.fields())
                value =
                        new Composite.Field(
                                value, Rows.fieldIndex(variable.name(), value.type(), field));
            return value;
        }

        @Override
        public Optional<Relation> table(String name) {
            return frame.transitionTable(name);
        }
    }
}
