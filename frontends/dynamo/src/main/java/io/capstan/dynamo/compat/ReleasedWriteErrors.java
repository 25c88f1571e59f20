package io.capstan.dynamo.compat;

import io.capstan.dynamo.expression.Operand;

/// Replicas of all releases must give the same output for a write, and theirs has only a sentence
/// for an error.
public final class ReleasedWriteErrors {
    private ReleasedWriteErrors() {}

    public static boolean isTypeMismatch(String message) {
        return message.equals(Operand.incorrectType().text());
    }
}
