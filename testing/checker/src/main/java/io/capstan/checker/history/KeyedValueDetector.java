package io.capstan.checker.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects whether the values of a register history contain keys: one register, or one per key.
///
/// Jepsen's `independent` histories run the same register workload on many keys and put the key
/// into each value: `[key value]` is written, `[key nil]` is asked, `[key value]` is read, `[key
/// [old new]]` is compared. Some workloads also let a read or a delete name its key alone. If such
/// pairs were taken for the values of one register, the verdict would be wrong. An invoked read
/// shows the form: it asks `nil` of one register and `[key nil]` of many. Values that fit both
/// forms, such as a written `[1 2]`, decide nothing. A history that mixes both forms, or whose
/// reads fit both, is rejected.
final class KeyedValueDetector {
    /// The functions of a transaction's steps.
    private static final List<String> STEPS = List.of("r", "w", "read", "write", "append");

    /// Whether a read or a delete may name its key alone: `:get "a"`.
    private final boolean allowsBareKeys;

    private @Nullable SourceLocation singleRegisterLocation;
    private @Nullable SourceLocation keyedLocation;
    private @Nullable SourceLocation ambiguousReadLocation;
    private @Nullable SourceLocation otherKeyLocation;
    private @Nullable SourceLocation keyFieldLocation;
    private @Nullable SourceLocation noKeyFieldLocation;

    KeyedValueDetector(boolean bareKeys) {
        this.allowsBareKeys = bareKeys;
    }

    /// Records the form of an invocation.
    void invoked(HistoryEvent event, RegisterOperationKind kind) throws MalformedHistoryException {
        if (event.key() != null) {
            keyFieldLocation = event.location();
            return;
        }
        noKeyFieldLocation = event.location();
        Value value = event.valueOrNil();
        switch (kind) {
            case READ -> noteReadArgument(event.location(), value);
            case WRITE -> {
                if (isDelete(event)) noteReadArgument(event.location(), value);
                else noteWriteArgument(event.location(), value);
            }
            case CAS -> noteWriteArgument(event.location(), valueOfPair(value));
        }
    }

    /// Rejects operations on several registers at once: maps of registers, or lists of steps `[:r
    /// key value]`.
    static void requireOneRegister(HistoryEvent event, boolean keyed)
            throws MalformedHistoryException {
        Value value = event.valueOrNil();
        boolean several =
                (value instanceof Value.MapValue && !keyed && event.function().equals("read"))
                        || (value instanceof Value.VectorValue(var steps)
                                && !steps.isEmpty()
                                && steps.stream().allMatch(KeyedValueDetector::isStep));
        if (several) {
            throw new MalformedHistoryException(
                    event.location(),
                    value + " accesses several registers at once; try --workload rw-register");
        }
    }

    private static boolean isStep(Value value) {
        return value instanceof Value.VectorValue(var parts)
                && parts.size() == 3
                && switch (parts.getFirst()) {
                    case Value.Keyword(String name) -> STEPS.contains(name);
                    case Value.TextValue(String name) -> STEPS.contains(name);
                    default -> false;
                };
    }

    private void noteReadArgument(SourceLocation place, Value value) {
        if (isBareKey(value)) {
            keyedLocation = place;
        } else if (!isPair(value)) {
            singleRegisterLocation = place;
        } else if (valueOfPair(value).equals(Value.nil())) {
            keyedLocation = place;
        } else {
            ambiguousReadLocation = place;
        }
    }

    private void noteWriteArgument(SourceLocation place, Value value) {
        if (!isPair(value)) {
            singleRegisterLocation = place;
        }
    }

    /// Records the form of a read's result.
    void read(HistoryEvent event, HistoryEvent invocation) {
        Value result = event.valueOrNil();
        if (invocation.key() != null) {
            return;
        }
        if (!isPair(result)) {
            singleRegisterLocation = event.location();
        } else if (!keyOf(result).equals(key(invocation, RegisterOperationKind.READ))) {
            otherKeyLocation = event.location();
        }
    }

    /// Whether values contain keys.
    boolean valuesHoldKeys() throws MalformedHistoryException {
        if (keyFieldLocation != null && noKeyFieldLocation != null) {
            throw new MalformedHistoryException(
                    noKeyFieldLocation,
                    "this operation names no :key, but the one at "
                            + keyFieldLocation
                            + " does; name it in all or none");
        }
        if (singleRegisterLocation != null && keyedLocation != null) {
            throw new MalformedHistoryException(
                    singleRegisterLocation,
                    "this operation names no key, but the one at "
                            + keyedLocation
                            + " does, as in [key value]; name keys in all or none");
        }
        if (singleRegisterLocation == null
                && keyedLocation == null
                && ambiguousReadLocation != null) {
            throw new MalformedHistoryException(
                    ambiguousReadLocation,
                    "all values are pairs, so they may be values of one register or [key value] of"
                            + " many; invoke reads with nil for one register, with [key nil] for"
                            + " many");
        }
        if (keyedLocation != null && otherKeyLocation != null) {
            throw new MalformedHistoryException(
                    otherKeyLocation, "this read returned another key than it asked for");
        }
        return keyedLocation != null;
    }

    private static boolean isDelete(HistoryEvent event) {
        return event.function().equals("delete");
    }

    private boolean isBareKey(Value value) {
        return allowsBareKeys && !isPair(value) && !value.equals(Value.nil());
    }

    /// The key inside an invocation's value, if values contain keys.
    Value key(HistoryEvent invocation, RegisterOperationKind kind) {
        Value value = invocation.valueOrNil();
        boolean mayBeBare = kind == RegisterOperationKind.READ || isDelete(invocation);
        return mayBeBare && isBareKey(value) ? value : keyOf(value);
    }

    /// Whether the value of a read's invocation contains its key.
    boolean namesKey(HistoryEvent invocation) {
        Value value = invocation.valueOrNil();
        return invocation.key() == null && (isBareKey(value) || isPair(value));
    }

    /// Whether operations name their key in the field `:key`.
    boolean haveKeyField() {
        return keyFieldLocation != null;
    }

    static boolean isPair(Value value) {
        return value instanceof Value.VectorValue(var elements) && elements.size() == 2;
    }

    /// The first of two, or nil.
    static Value keyOf(Value value) {
        return isPair(value) ? ((Value.VectorValue) value).elements().get(0) : Value.nil();
    }

    /// The second of two, or the value itself.
    static Value valueOfPair(Value value) {
        return isPair(value) ? ((Value.VectorValue) value).elements().get(1) : value;
    }
}
