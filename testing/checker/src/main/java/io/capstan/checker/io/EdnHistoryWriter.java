package io.capstan.checker.io;

import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.Value;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes a history in Jepsen's EDN, one operation map in a line, as Jepsen and [EdnHistoryReader]
/// read it.
///
/// Jepsen finds the key of an operation only inside its value, as `[key value]`, in completions as
/// well. So the value of a completion that has none is that of its invocation.
public final class EdnHistoryWriter {
    private final Appendable out;

    /// By process: what its operation under way was invoked with.
    private final Map<Value, Value> invoked = new LinkedHashMap<>();

    public EdnHistoryWriter(Appendable out) {
        this.out = out;
    }

    /// Writes one event.
    public void write(HistoryEvent event) throws IOException {
        out.append("{:process ").append(event.process().toString());
        out.append(", :type :").append(event.type().name().toLowerCase(Locale.ROOT));
        if (!event.function().isEmpty()) {
            out.append(", :f :").append(event.function());
        }
        out.append(", :value ").append(value(event).toString());
        if (event.index() != HistoryEvent.NO_INDEX) {
            out.append(", :index ").append(Long.toString(event.index()));
        }
        writeField("version", event.metadata().version());
        writeField("time", event.metadata().time());
        writeField("context", event.metadata().context());
        if (event.metadata().finalRead()) out.append(", :final? true");
        if (event.metadata().retried()) out.append(", :again? true");
        out.append("}\n");
    }

    private Value value(HistoryEvent event) {
        Value key = event.key();
        if (key == null) return event.valueOrNil();
        if (event.type() == EventType.INVOKE) {
            invoked.put(event.process(), event.valueOrNil());
            return Value.vector(key, event.valueOrNil());
        }
        Value asked = invoked.remove(event.process());
        return Value.vector(
                key, event.value() == null && asked != null ? asked : event.valueOrNil());
    }

    private void writeField(String field, @Nullable Value value) throws IOException {
        if (value != null) {
            out.append(", :").append(field).append(' ').append(value.toString());
        }
    }
}
