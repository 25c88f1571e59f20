package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// The row type that `AS t (a int, b text)` gives a function in FROM that returns `record`.
record ColumnDefinitionList(SqlType type, int position) {
    static ColumnDefinitionList of(ExpressionBinder binder, FromItem.Function function) {
        List<SqlType.Field> fields = new ArrayList<>();
        for (TypeDdl.Attribute column : function.definitions()) {
            if (fields.stream().anyMatch(field -> field.name().equals(column.name())))
                throw SqlErrors.of(
                        SqlState.DUPLICATE_COLUMN,
                        "column name \"%s\" specified more than once",
                        column.name());
            SqlType type =
                    TypeResolver.resolve(
                            column.type(), column.collation(), binder.scope().namespace());
            binder.state().noteType(column.type(), type);
            fields.add(new SqlType.Field(column.name(), type));
            SelectListBinder.checkLength(fields.size());
        }
        if (function.withOrdinality())
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "WITH ORDINALITY cannot be used with a column definition list");
        return new ColumnDefinitionList(
                SqlType.record(fields), function.definitions().getFirst().type().position());
    }

    ResolvedCall applyTo(ResolvedCall call) {
        SqlType result = call.resultType();
        if (!result.is(SqlType.RECORD))
            throw misplaced("only allowed for functions returning \"record\"");
        if (result.userType() != null)
            throw misplaced("redundant for a function returning a named composite type");
        if (call.definition().signature().results().size() > 1)
            throw misplaced("redundant for a function with OUT parameters");
        List<Integer> known = result.fields().stream().map(field -> field.type().oid()).toList();
        if (!known.isEmpty()
                && !known.equals(type.fields().stream().map(field -> field.type().oid()).toList()))
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "function return row and query-specified return row do not match");
        return call.withResultType(type);
    }

    SqlException misplaced(String why) {
        return new SqlException(SqlState.SYNTAX_ERROR, "a column definition list is " + why)
                .at(position);
    }
}
