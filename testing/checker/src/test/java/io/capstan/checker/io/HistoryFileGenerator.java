package io.capstan.checker.io;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a large valid history to a file, to measure reading and checking: `HistoryFileGenerator
/// FILE OPERATIONS KEYS PROCESSES-PER-KEY VALUES CAS-PERCENT CRASH-PERCENT`.
///
/// With one key the operations are those of a register, otherwise of keys `[k v]`. 0 values means
/// that every write has a new value. A file with the ending `.json` is written in JSON.
public final class HistoryFileGenerator {
    private HistoryFileGenerator() {}

    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        int operations = Integer.parseInt(args[1]);
        int keys = Integer.parseInt(args[2]);
        int processes = Integer.parseInt(args[3]);
        var shape =
                new RandomRegisterHistory.Parameters(
                        operations / keys,
                        processes,
                        Integer.parseInt(args[4]),
                        Integer.parseInt(args[5]),
                        Integer.parseInt(args[6]));
        List<List<HistoryEvent>> each = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            each.add(RandomRegisterHistory.events(key, shape));
        }
        try (Writer out = Files.newBufferedWriter(file)) {
            write(each, new EventWriter(out, file.toString().endsWith(".json")));
        }
    }

    /// Writes the events of all keys alternately, so that all keys are active at the same time.
    private static void write(List<List<HistoryEvent>> each, EventWriter sink) {
        boolean any = true;
        for (int i = 0; any; i++) {
            any = false;
            for (int key = 0; key < each.size(); key++) {
                if (i < each.get(key).size()) {
                    any = true;
                    sink.accept(each.size(), key, each.get(key).get(i));
                }
            }
        }
    }

    private record EventWriter(Writer out, boolean json) {
        void accept(int keys, int key, HistoryEvent event) {
            long process = ((Value.IntegerValue) event.process()).number() * keys + key;
            @Nullable Value value =
                    keys == 1 ? event.value() : Value.vector(Value.of(key), event.valueOrNil());
            HistoryEvent placed =
                    new HistoryEvent(
                            new SourceLocation(1, 1, 0),
                            HistoryEvent.NO_INDEX,
                            Value.of(process),
                            event.type(),
                            event.function(),
                            null,
                            value);
            try {
                if (json) {
                    out.write(
                            "{\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s}%n"
                                    .formatted(
                                            process,
                                            event.type().name().toLowerCase(java.util.Locale.ROOT),
                                            event.function(),
                                            placed.valueOrNil()
                                                    .toString()
                                                    .replace(' ', ',')
                                                    .replace("nil", "null")));
                } else {
                    new EdnHistoryWriter(out).write(placed);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
