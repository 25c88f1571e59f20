package io.capstan.dynamo.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Outcome;
import io.capstan.dynamo.program.StreamRecord;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.json.JsonText;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.cluster.Cluster;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one request holds of the node's memory, until it is answered. It counts values as well as
/// bytes: a list of empty strings takes hundreds of times its size as objects and as JSON.
public record RequestMemory(MemoryAccount account) {
    /// A value with its tree in JSON.
    private static final long VALUE_BYTES = 256;

    /// Text exists as a row, as a string, and in the buffers of the request or answer.
    private static final long TEXT_COPIES = 4;

    /// For the gateway's own work, which reads a page at a time.
    static RequestMemory uncounted() {
        return new RequestMemory(NodeMemory.UNLIMITED.openAccount());
    }

    /// Call it before the text is parsed. Throws if there is no memory for it.
    public void holdRequest(Bytes json) {
        long values = 0;
        boolean isInString = false;
        for (int at = 0; at < json.length(); at++) {
            byte next = json.at(at);
            if (next == '\\') at++;
            else if (next == '"') isInString = !isInString;
            else if (!isInString && (next == ',' || next == '{' || next == '[')) values++;
        }
        // A value in a list has a comma and a brace.
        if (!account.tryTake(
                Math.min(values, JsonText.MAX_TOKENS) * VALUE_BYTES / 2
                        + TEXT_COPIES * json.length())) throw refusal();
    }

    public boolean tryHold(@Nullable Item item) {
        return item == null
                || account.tryTake(VALUE_BYTES * valuesIn(item) + TEXT_COPIES * item.itemSize());
    }

    Item hold(Item item) {
        if (!tryHold(item)) throw refusal();
        return item;
    }

    boolean tryHold(WriteResult result) {
        return switch (result) {
            case WriteResult.Applied applied ->
                    tryHold(applied.before())
                            && (Objects.equals(applied.before(), applied.after())
                                    || tryHold(applied.after()));
            case WriteResult.ConditionFailed failed -> tryHold(failed.actual());
            case WriteResult.Invalid _ -> true;
        };
    }

    /// As many of the records as there is memory for. Throws if that is none of them.
    public List<StreamRecord> holdFirst(List<StreamRecord> records) {
        List<StreamRecord> held =
                records.stream()
                        .takeWhile(each -> tryHold(each.before()) && tryHold(each.after()))
                        .toList();
        if (held.isEmpty() && !records.isEmpty()) throw refusal();
        return held;
    }

    /// A write that has taken effect must not look refused.
    WriteResult holdAnswer(WriteResult result) {
        if (tryHold(result)) return result;
        throw result instanceof WriteResult.Applied
                ? Storage.error(new Outcome.Unknown("the node has no memory for its answer"))
                : refusal();
    }

    public static ApiException refusal() {
        return Storage.error(Cluster.NO_MEMORY);
    }

    private static long valuesIn(Value value) {
        return 1
                + switch (value) {
                    case Item map -> valuesIn(map.attributes().values());
                    case Value.ListOf list -> valuesIn(list.elements());
                    case Value.SetOf set -> set.members().size();
                    case Value.Scalar _, Value.Bool _, Value.Null _ -> 0;
                };
    }

    private static long valuesIn(Collection<Value> values) {
        long count = 0;
        for (Value each : values) count += valuesIn(each);
        return count;
    }
}
