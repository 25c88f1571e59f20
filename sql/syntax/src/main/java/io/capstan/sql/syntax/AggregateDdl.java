package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that define something by a list of `name = value`: aggregates and operators.
public sealed interface AggregateDdl extends Ddl.Open {
    /// One item of the list. A name is read as a type's, whatever it names. A flag has no value.
    ///
    /// @param text a string, a number or an operator
    record Item(String name, @Nullable TypeName named, @Nullable String text) {}

    /// CREATE AGGREGATE. The old syntax has no parameters, but the item `basetype`.
    record CreateAggregate(
            boolean orReplace,
            QualifiedName name,
            @Nullable List<RoutineDdl.Parameter> parameters,
            List<Item> items)
            implements AggregateDdl {
        @Override
        public String command() {
            return "CREATE AGGREGATE";
        }

        @Override
        public QualifiedName created() {
            return name;
        }
    }

    /// CREATE OPERATOR.
    record CreateOperator(QualifiedName name, List<Item> items) implements AggregateDdl {
        @Override
        public String command() {
            return "CREATE OPERATOR";
        }

        @Override
        public QualifiedName created() {
            return name;
        }
    }
}
