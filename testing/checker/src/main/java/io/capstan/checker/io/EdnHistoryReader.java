package io.capstan.checker.io;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.io.IOException;
import java.io.Reader;

/// Reads the events of an EDN history one by one: a vector or list of operation maps, or the maps
/// one after another. Maps may be tagged (`#jepsen.history.Op{...}`).
final class EdnHistoryReader {
    private final CharacterCursor in;
    private final EdnParser parser;
    private final EventSink sink;
    private long events;
    private boolean more = true;

    private EdnHistoryReader(Reader in, EventSink sink) {
        this.in = new CharacterCursor(in);
        this.parser = new EdnParser(this.in);
        this.sink = sink;
    }

    static void read(Reader in, EventSink sink) throws IOException, MalformedHistoryException {
        new EdnHistoryReader(in, sink).readAll();
    }

    /// Reads a text that holds exactly one value, such as a command-line argument.
    static Value value(Reader in) throws IOException, MalformedHistoryException {
        EdnParser parser = new EdnParser(new CharacterCursor(in));
        Value value = parser.form(0);
        if (parser.skip(0) != CharacterCursor.END) {
            throw parser.fault("more than one value");
        }
        return value;
    }

    private void readAll() throws IOException, MalformedHistoryException {
        int c = untagged();
        if (c == '[' || c == '(') {
            in.take();
            readUntil(c == '[' ? ']' : ')');
            if (more && parser.skip(0) != CharacterCursor.END) {
                throw parser.fault("more input after the end of the history");
            }
            return;
        }
        readUntil(CharacterCursor.END);
    }

    /// Skips to the next value, past its tags.
    private int untagged() throws IOException, MalformedHistoryException {
        parser.resetNodeCount();
        int c = parser.skip(0);
        while (c == '#' && in.peekSecond() != '{') {
            parser.tag();
            c = parser.skip(0);
        }
        return c;
    }

    private void readUntil(int close) throws IOException, MalformedHistoryException {
        while (more) {
            int c = untagged();
            if (c == close) {
                in.take();
                return;
            }
            if (c != '{') {
                throw notAnEvent(c, close);
            }
            more = event();
        }
    }

    private MalformedHistoryException notAnEvent(int c, int close) {
        return switch (c) {
            case CharacterCursor.END ->
                    parser.fault(
                            "the input ends before the history's closing '"
                                    + (char) close
                                    + "'; the file is cut short");
            case ')', ']', '}' -> parser.fault("unexpected '" + (char) c + "'");
            default ->
                    parser.fault(
                            "an operation map {...} was expected here; is this a history in EDN?");
        };
    }

    private boolean event() throws IOException, MalformedHistoryException {
        SourceLocation place = new SourceLocation(in.line(), in.column(), events++);
        EventBuilder draft = new EventBuilder(place);
        in.take();
        while (parser.skip(0) != '}') {
            requireKey(place);
            String key = parser.keywordNameOrEmpty(1);
            if (parser.skip(0) == '}') {
                throw parser.fault("a map with a key but no value for it");
            }
            draft.put(key, parser.form(1));
        }
        in.take();
        return sink.take(draft.build(sink.takesTransactions()));
    }

    /// Detects a missing brace at its operation map; otherwise it would be noticed at the end of
    /// the file, if at all.
    private void requireKey(SourceLocation place) throws IOException, MalformedHistoryException {
        if (in.peek() == CharacterCursor.END) {
            throw new MalformedHistoryException(
                    place, "the input ends within this operation map; the file is cut short");
        }
        if (in.peek() == '{') {
            throw new MalformedHistoryException(
                    place,
                    "this operation map does not end before line "
                            + in.line()
                            + "; it lacks a '}'");
        }
    }
}
