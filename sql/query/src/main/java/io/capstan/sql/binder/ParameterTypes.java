package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// The types of `$1`, `$2` and so on. One that the client left open gets the type to which it is
/// first converted.
final class ParameterTypes {
    /// The protocol cannot carry more parameters. A higher number fails with 42P02.
    static final int MAX_PARAMETERS = 65_535;

    private final List<SqlType> types;
    private final int highestNumber;

    ParameterTypes(List<SqlType> declared, int highestNumber) {
        this.types = new ArrayList<>(declared);
        this.highestNumber = highestNumber;
    }

    Parameter reference(int number) {
        if (number < 1 || number > highestNumber) {
            throw new SqlException(
                    SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + number);
        }
        while (types.size() < number) {
            types.add(SqlType.UNKNOWN);
        }
        return new Parameter(number, types.get(number - 1));
    }

    Parameter infer(int number, SqlType type) {
        SqlType earlier = types.set(number - 1, type);
        if (!earlier.isUnknown() && !earlier.is(type)) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_PARAMETER,
                            "inconsistent types deduced for parameter $" + number)
                    .withDetail(earlier.displayName() + " versus " + type.displayName());
        }
        return new Parameter(number, type);
    }

    List<SqlType> finish() {
        int open = types.indexOf(SqlType.UNKNOWN);
        if (open >= 0) {
            throw new SqlException(
                    SqlState.INDETERMINATE_DATATYPE,
                    "could not determine data type of parameter $" + (open + 1));
        }
        return List.copyOf(types);
    }
}
