package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.Rows;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an assignment changes: a variable, or a part of its value.
sealed interface Target {
    Variable variable();

    SqlType type(Activation call);

    @Nullable Object get(Activation call);

    void assign(Activation call, @Nullable Object value, SqlType type);

    static Target of(VariableScope.Reference reference) {
        Target target = of(reference.variable());
        for (String field : reference.fields()) target = new Field(target, field, new Converter());
        return target;
    }

    static Target of(Variable variable) {
        return variable.isRecord()
                ? new RecordVariable(variable)
                : new Whole(variable, new Converter());
    }

    private static void checkNull(Variable variable, @Nullable Object value) {
        if (value == null && variable.notNull())
            throw SqlErrors.of(
                    SqlState.NULL_VALUE_NOT_ALLOWED,
                    "null value cannot be assigned to variable \"%s\" declared NOT NULL",
                    variable.name());
    }

    /// A variable of a fixed type.
    record Whole(Variable variable, Converter converter) implements Target {
        @Override
        public SqlType type(Activation call) {
            return variable.type();
        }

        @Override
        public @Nullable Object get(Activation call) {
            return call.get(variable);
        }

        @Override
        public void assign(Activation call, @Nullable Object value, SqlType type) {
            Object converted = converter.convert(value, type, variable.type(), call.functions());
            checkNull(variable, converted);
            call.set(variable, converted);
        }
    }

    /// A variable of the type `record`.
    record RecordVariable(Variable variable) implements Target {
        @Override
        public SqlType type(Activation call) {
            return call.typeOf(variable);
        }

        @Override
        public @Nullable Object get(Activation call) {
            return call.get(variable);
        }

        @Override
        public void assign(Activation call, @Nullable Object value, SqlType type) {
            checkNull(variable, value);
            if (value == null)
                call.setRecord(variable, null, type.is(SqlType.RECORD) ? type : null);
            else if (value instanceof RecordValue row)
                call.setRecord(
                        variable,
                        row,
                        type.fields().isEmpty() ? SqlType.record(row.fields()) : type);
            else
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "cannot assign non-composite value to a record variable");
        }
    }

    /// `row.name`. The other fields of a null row become null.
    record Field(Target row, String name, Converter converter) implements Target {
        @Override
        public Variable variable() {
            return row.variable();
        }

        private int index(SqlType rowType) {
            if (!rowType.is(SqlType.RECORD))
                throw SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "cannot assign to field \"%s\" of column \"%s\" because its type %s is not a composite type",
                        name,
                        variable().name(),
                        rowType.displayName());
            return Rows.fieldIndex(variable().name(), rowType, name);
        }

        @Override
        public SqlType type(Activation call) {
            SqlType rowType = row.type(call);
            return rowType.fields().get(index(rowType)).type();
        }

        @Override
        public @Nullable Object get(Activation call) {
            return row.get(call) instanceof RecordValue old
                    ? old.values().get(index(row.type(call)))
                    : null;
        }

        @Override
        public void assign(Activation call, @Nullable Object value, SqlType type) {
            SqlType rowType = row.type(call);
            int index = index(rowType);
            @Nullable Object[] values =
                    row.get(call) instanceof RecordValue old
                            ? old.values().toArray()
                            : new Object[rowType.fields().size()];
            values[index] =
                    converter.convert(
                            value, type, rowType.fields().get(index).type(), call.functions());
            row.assign(
                    call, new RecordValue(rowType.fields(), Arrays.asList(values)), rowType.base());
        }
    }

    /// `array[i][j]`.
    record Element(Target array, List<TypedExpression> subscripts, Converter converter)
            implements Target {
        @Override
        public Variable variable() {
            return array.variable();
        }

        @Override
        public SqlType type(Activation call) {
            return arrayType(array, call).element();
        }

        @Override
        public @Nullable Object get(Activation call) {
            return arrayIn(array, call).get(position(call));
        }

        @Override
        public void assign(Activation call, @Nullable Object value, SqlType type) {
            Object element = converter.convert(value, type, type(call), call.functions());
            array.assign(
                    call,
                    arrayIn(array, call).with(position(call), element),
                    arrayType(array, call));
        }

        private long[] position(Activation call) {
            long[] at = new long[subscripts.size()];
            for (int i = 0; i < at.length; i++) at[i] = subscript(subscripts.get(i), call);
            return at;
        }
    }

    /// `array[lower:upper]`, for one dimension. A missing bound is the array's own.
    record Slice(
            Target array,
            @Nullable TypedExpression lower,
            @Nullable TypedExpression upper,
            Converter converter)
            implements Target {
        @Override
        public Variable variable() {
            return array.variable();
        }

        @Override
        public SqlType type(Activation call) {
            return arrayType(array, call);
        }

        @Override
        public @Nullable Object get(Activation call) {
            throw SqlException.unsupported("assignment to a part of a slice");
        }

        @Override
        public void assign(Activation call, @Nullable Object value, SqlType type) {
            if (!(converter.convert(value, type, type(call), call.functions())
                    instanceof ArrayValue source)) return;
            ArrayValue result = arrayIn(array, call);
            long from = lower == null ? result.lowerBound() : subscript(lower, call);
            long to =
                    upper == null
                            ? result.lowerBound() + result.size() - 1
                            : subscript(upper, call);
            if (from > to)
                throw new SqlException(
                        SqlState.ARRAY_SUBSCRIPT_ERROR,
                        "upper bound cannot be less than lower bound");
            if (to - from >= source.size())
                throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "source array too small");
            for (long at = from; at <= to; at++) {
                call.step();
                result = result.with(new long[] {at}, source.elements().get((int) (at - from)));
            }
            array.assign(call, result, type(call));
        }
    }

    private static long subscript(TypedExpression subscript, Activation call) {
        return (Long) subscript.require(call, "array subscript in assignment must not be null");
    }

    private static ArrayValue arrayIn(Target array, Activation call) {
        return array.get(call) instanceof ArrayValue value ? value : ArrayValue.EMPTY;
    }

    private static SqlType arrayType(Target array, Activation call) {
        SqlType type = array.type(call).base();
        if (type.hasElements()) return type;
        throw SqlErrors.of(
                SqlState.DATATYPE_MISMATCH,
                "cannot subscript type %s because it does not support subscripting",
                type.displayName());
    }
}
