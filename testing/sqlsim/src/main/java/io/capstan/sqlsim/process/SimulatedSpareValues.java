package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.sql.table.transaction.SpareValues;
import java.util.function.UnaryOperator;

/// A file that outlasts the processes of its node.
public final class SimulatedSpareValues implements SpareValues.File {
    private Bytes content = Bytes.EMPTY;

    @Override
    public boolean update(UnaryOperator<Bytes> change) {
        content = change.apply(content);
        return true;
    }
}
