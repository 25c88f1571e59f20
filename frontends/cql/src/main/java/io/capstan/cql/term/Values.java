package io.capstan.cql.term;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client has bound to the markers of a statement. A value may be null, or not set.
public record Values(List<@Nullable Bytes> values, List<Integer> unset) {
    public static final Values NONE = new Values(List.of(), List.of());
}
