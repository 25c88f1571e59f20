package io.capstan.checker.io;

import io.capstan.checker.history.HistoryBuilder;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.Value;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Reads a whole history from a stream of UTF-8 bytes.
public final class HistoryReader {
    /// Events between two checks of the memory limit.
    private static final long EVENTS_BETWEEN_LOOKS = 1024;

    private final HistoryWorkload workload;
    private final Value initial;
    private final long memoryBytes;

    /// @param memoryBytes maximum heap for the history
    public HistoryReader(HistoryWorkload workload, Value initial, long memoryBytes) {
        this.workload = workload;
        this.initial = initial;
        this.memoryBytes = memoryBytes;
    }

    /// Reads one value in the given format, such as a command-line argument.
    public static Optional<Value> value(String text, HistoryFormat format) {
        try (Reader in = new StringReader(text)) {
            return Optional.of(
                    switch (format) {
                        case EDN -> EdnHistoryReader.value(in);
                        case JSON -> JsonHistoryReader.value(in);
                    });
        } catch (IOException | MalformedHistoryException e) {
            return Optional.empty();
        }
    }

    /// Reads the history; the format is detected from its beginning unless it is given.
    public HistoryReadResult read(InputStream bytes, Optional<HistoryFormat> named) {
        HistoryBuilder builder = new HistoryBuilder(workload, initial);
        Optional<String> diagnosis = readEvents(bytes, named, bounded(builder));
        if (diagnosis.isPresent()) return new HistoryReadResult.Malformed(diagnosis.get());
        try {
            builder.finish();
        } catch (MalformedHistoryException e) {
            return new HistoryReadResult.Malformed(e.diagnosis());
        }
        return builder.bytes() > memoryBytes
                ? new HistoryReadResult.TooLarge(tooLarge(memoryBytes))
                : new HistoryReadResult.Success(builder.build(), builder.bytes());
    }

    static String tooLarge(long memoryBytes) {
        return "the history does not fit the memory limit of "
                + (memoryBytes >> 10)
                + " KiB; raise it";
    }

    /// Passes all events to the sink; returns what is wrong with the input, if anything.
    static Optional<String> readEvents(
            InputStream bytes, Optional<HistoryFormat> named, EventSink sink) {
        try {
            BufferedInputStream in = new BufferedInputStream(bytes, FormatSniffer.LENGTH);
            FormatSniffer beginning = sniff(in);
            Optional<String> problem = beginning.unsupportedFormat();
            if (problem.isPresent()) {
                return problem;
            }
            HistoryFormat format = named.orElseGet(beginning::format);
            Reader text =
                    new InputStreamReader(
                            in,
                            StandardCharsets.UTF_8
                                    .newDecoder()
                                    .onMalformedInput(CodingErrorAction.REPORT)
                                    .onUnmappableCharacter(CodingErrorAction.REPORT));
            switch (format) {
                case EDN -> EdnHistoryReader.read(text, sink);
                case JSON -> JsonHistoryReader.read(text, sink);
            }
            return Optional.empty();
        } catch (MalformedHistoryException e) {
            return Optional.of(e.diagnosis());
        } catch (CharacterCodingException e) {
            return Optional.of("the input is not UTF-8 text");
        } catch (IOException e) {
            return Optional.of("the input cannot be read: " + e.getMessage());
        }
    }

    private EventSink bounded(HistoryBuilder builder) {
        return event -> {
            builder.add(event);
            return event.location().event() % EVENTS_BETWEEN_LOOKS != 0
                    || builder.bytes() <= memoryBytes;
        };
    }

    /// Inspects the beginning without consuming it, then skips the byte order mark, if any.
    private static FormatSniffer sniff(BufferedInputStream in) throws IOException {
        in.mark(FormatSniffer.LENGTH);
        FormatSniffer beginning = new FormatSniffer(in.readNBytes(FormatSniffer.LENGTH));
        in.reset();
        in.skipNBytes(beginning.byteOrderMarkLength());
        return beginning;
    }
}
