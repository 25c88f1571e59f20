package io.capstan.gatewaysim.cql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client learns from one statement.
public sealed interface Answer {
    /// All columns of the workload are numbers or booleans; a missing value is null.
    record Rows(List<List<@Nullable Long>> rows) implements Answer {}

    /// The statement has had no effect.
    record Refused(int code, String message) implements Answer {}

    record Unknown(String why) implements Answer {}
}
