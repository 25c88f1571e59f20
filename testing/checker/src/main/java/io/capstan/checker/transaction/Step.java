package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;

/// One access of a transaction to one key; Elle calls it a micro-operation.
public record Step(Kind kind, Value key, Value value) {
    /// What a step does.
    public enum Kind {
        READ,
        /// A read by predicate or range covered the key and found no row.
        MISS,
        WRITE,
        APPEND
    }

    /// A read that found a register's value, a list as a vector, or nil for nothing.
    public static Step read(Value key, Value found) {
        return new Step(Kind.READ, key, found);
    }

    /// A key that a scan covered and did not find. The rows that it found are plain reads.
    public static Step miss(Value key) {
        return new Step(Kind.MISS, key, Value.nil());
    }

    public static Step write(Value key, Value value) {
        return new Step(Kind.WRITE, key, value);
    }

    public static Step append(Value key, Value element) {
        return new Step(Kind.APPEND, key, element);
    }

    public boolean isRead() {
        return kind == Kind.READ || kind == Kind.MISS;
    }

    /// The step in the past tense: `appended 3 to key :x`.
    String describe() {
        String action =
                switch (kind) {
                    case READ -> "read " + value.abbreviated() + " from";
                    case MISS -> "scanned without finding";
                    case WRITE -> "wrote " + value.abbreviated() + " to";
                    case APPEND -> "appended " + value.abbreviated() + " to";
                };
        return action + " key " + key.abbreviated();
    }

    @Override
    public String toString() {
        String function =
                switch (kind) {
                    case READ -> "r";
                    case MISS -> "scan";
                    case WRITE -> "w";
                    case APPEND -> "append";
                };
        return "[:" + function + " " + key.abbreviated() + " " + value.abbreviated() + "]";
    }
}
