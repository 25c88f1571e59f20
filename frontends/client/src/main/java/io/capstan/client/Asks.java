package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import java.util.List;
import java.util.Optional;

/// The name that [Requests] had at first; programs that use it go on working.
///
/// @deprecated use [Requests]
@Deprecated
public final class Asks {
    public static final RequestTag UNNUMBERED = Requests.UNNUMBERED;

    private Asks() {}

    public static Command put(Bytes key, Bytes value) {
        return Requests.put(key, value);
    }

    public static Command delete(Bytes key) {
        return Requests.delete(key);
    }

    public static Command put(Bytes key, Bytes value, Bytes context) {
        return Requests.put(key, value, context);
    }

    public static Command delete(Bytes key, Bytes context) {
        return Requests.delete(key, context);
    }

    public static Command compareAndSet(Bytes key, Optional<Bytes> expected, Bytes value) {
        return Requests.compareAndSet(key, expected, value);
    }

    public static Command operation(List<Condition> conditions, List<Mutation> mutations) {
        return Requests.operation(conditions, mutations);
    }

    public static Query get(Bytes key) {
        return Requests.get(key);
    }
}
