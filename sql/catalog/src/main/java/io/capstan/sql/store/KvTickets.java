package io.capstan.sql.store;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// Numbers from a counter in the memory of a row's leader, with the row's value at that moment. No
/// two counters have the same `series`, and a counter gives each number once, in ascending order.
public record KvTickets(Bytes series, long first, @Nullable Bytes row) {}
