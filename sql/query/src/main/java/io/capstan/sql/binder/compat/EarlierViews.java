package io.capstan.sql.binder.compat;

import io.capstan.sql.binder.TypeUses;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// What the stored texts of earlier releases can contain.
public final class EarlierViews {
    private EarlierViews() {}

    /// Leaves out the times that are relative to the present, which these texts read at each use.
    public static List<TypeUses.Literal> fixedTimes(TypeUses uses) {
        return uses.times().stream()
                .filter(time -> !time.text().matches("(?is).*(now|today|tomorrow|yesterday).*"))
                .toList();
    }

    /// The fields that SEARCH and CYCLE add had the names `f1`, `f2` and so on.
    public static OptionalInt numberedField(SqlType row, String name) {
        if (row.userType() != null || row.relationOid() != 0) return OptionalInt.empty();
        return IntStream.range(0, row.fields().size())
                .filter(i -> name.equals("f" + (i + 1)))
                .findFirst();
    }
}
