package io.capstan.sql.session;

import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stands for the statements that differ from `example` only in the `plain` ones of its constants.
/// Sessions share it, so nobody changes its parts.
///
/// @param syntax has parameters for those constants; null until a session has made a [SharedPlan]
///   of it
record StatementTemplate(StatementShape example, BitSet plain, @Nullable Statement syntax) {
    /// For a shape with the same key.
    boolean fits(StatementShape shape) {
        List<StatementShape.Constant> own = example.constants();
        for (int i = plain.nextClearBit(0); i < own.size(); i = plain.nextClearBit(i + 1))
            if (!shape.constants().get(i).value().equals(own.get(i).value())) return false;
        return true;
    }

    List<String> plainValuesOf(StatementShape shape) {
        List<String> values = new ArrayList<>(plain.cardinality());
        for (int i = plain.nextSetBit(0); i >= 0; i = plain.nextSetBit(i + 1))
            values.add(shape.constants().get(i).value());
        return values;
    }

    /// The client's parameters, and then the plain constants.
    List<SqlType> parameterTypes(@Nullable List<SqlType> declaredTypes) {
        List<SqlType> types = new ArrayList<>(declaredTypes == null ? List.of() : declaredTypes);
        while (types.size() < example.lastParameter()) types.add(SqlType.UNKNOWN);
        plain.stream().forEach(index -> types.add(typeOf(example.constants().get(index))));
        return types;
    }

    private static SqlType typeOf(StatementShape.Constant constant) {
        return switch (constant.type()) {
            case INT4 -> SqlType.INT4;
            case INT8 -> SqlType.INT8;
            case NUMERIC -> SqlType.NUMERIC;
            case STRING -> SqlType.UNKNOWN;
        };
    }

    /// The plain constants that this plan of it can take as parameters.
    BitSet readableIn(SharedPlan plan) {
        var readable = new BitSet();
        int[] indexes = plain.stream().toArray();
        for (int i = 0; i < indexes.length; i++)
            readable.set(indexes[i], SharedPlan.canRead(plan.typeOfConstant(i)));
        return readable;
    }

    long sizeBytes() {
        StatementText text = example.text();
        return MemoryAccounting.statementBytes(text.text())
                + Values.sizeBytes(text.whole())
                + Values.sizeBytes(example.key());
    }
}
