package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import java.math.BigDecimal;
import java.util.List;

/// One line of a transaction, with the table that is current there.
record Step(long line, String table, Action action) {
    /// What a step does.
    sealed interface Action {}

    record Get(List<Bytes> keys) implements Action {}

    record Scan(Bytes from, Bytes until) implements Action {}

    record Put(Bytes key, Bytes value) implements Action {}

    record Delete(Bytes key) implements Action {}

    record Add(Bytes key, BigDecimal amount) implements Action {}

    record Require(Bytes key, Comparison comparison, Bytes operand) implements Action {}

    record Lock(List<Bytes> keys, LockMode mode, WaitPolicy policy) implements Action {}

    record SetSavepoint(Bytes name) implements Action {}

    record RollbackTo(Bytes name) implements Action {}

    record End(boolean commits) implements Action {}

    boolean writesOrLocks() {
        return action instanceof Put
                || action instanceof Delete
                || action instanceof Add
                || action instanceof Lock;
    }

    boolean usesTable() {
        return !(action instanceof SetSavepoint || action instanceof RollbackTo || isEnd());
    }

    boolean isEnd() {
        return action instanceof End;
    }
}
