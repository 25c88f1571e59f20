package io.capstan.checker.io;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/// Parses EDN values (github.com/edn-format/edn) and what Clojure prints beyond EDN: ratios,
/// `##Inf`, regular expressions, namespaced maps, unknown tags.
///
/// `docs/internals/decisions/0002-edn-reader.md` says why this is not a library.
final class EdnParser {
    /// Maximum nesting depth; deeper input is rejected, so that the call stack cannot overflow.
    static final int MAX_DEPTH = 200;

    /// Maximum number of nested values in one value; a larger one is rejected, so that one event
    /// cannot fill the heap.
    static final int MAX_NODES = 1 << 20;

    private final CharacterCursor in;
    private final EdnTokenizer tokens;
    private int nodes;

    EdnParser(CharacterCursor in) {
        this.in = in;
        this.tokens = new EdnTokenizer(in);
    }

    /// Starts a new value: resets the count for [#MAX_NODES].
    void resetNodeCount() {
        nodes = 0;
    }

    /// Skips blanks, commas, comments and discarded values. Returns the next character without
    /// consuming it, or the end.
    int skip(int depth) throws IOException, MalformedHistoryException {
        while (true) {
            int c = in.peek();
            if (EdnTokenizer.isBlank(c)) {
                in.take();
            } else if (c == ';') {
                skipLine();
            } else if (c == '#' && in.peekSecond() == '_') {
                in.take();
                in.take();
                form(depth + 1);
            } else {
                return c;
            }
        }
    }

    private void skipLine() throws IOException {
        int c = in.take();
        while (c != '\n' && c != CharacterCursor.END) {
            c = in.take();
        }
    }

    /// Reads the next value.
    Value form(int depth) throws IOException, MalformedHistoryException {
        int c = skip(depth);
        if (depth > MAX_DEPTH) {
            throw fault("collections nested deeper than " + MAX_DEPTH);
        }
        if (++nodes > MAX_NODES) {
            throw fault("one value with more than " + MAX_NODES + " parts");
        }
        return switch (c) {
            case CharacterCursor.END -> throw fault("the input ends within a value");
            case ')', ']', '}' -> throw fault("unexpected '" + (char) c + "'");
            case '(' -> new Value.VectorValue(elements(')', depth));
            case '[' -> new Value.VectorValue(elements(']', depth));
            case '{' -> map(depth);
            case '"' -> tokens.string();
            case ':' -> tokens.keyword();
            case '\\' -> tokens.character();
            case '#' -> dispatch(depth);
            default -> tokens.word();
        };
    }

    /// Reads the next value; returns its name if it is a keyword, otherwise an empty string.
    String keywordNameOrEmpty(int depth) throws IOException, MalformedHistoryException {
        if (in.peek() == ':') {
            return tokens.keywordName();
        }
        form(depth);
        return "";
    }

    /// Reads a tag; the `#` is next.
    String tag() throws IOException, MalformedHistoryException {
        in.take();
        String tag = tokens.token();
        if (tag.isEmpty()) {
            throw fault("a '#' without a tag");
        }
        return tag;
    }

    private List<Value> elements(char close, int depth)
            throws IOException, MalformedHistoryException {
        long line = in.line();
        long column = in.column();
        in.take();
        List<Value> elements = new ArrayList<>();
        while (true) {
            int c = skip(depth);
            if (c == close) {
                in.take();
                return elements;
            }
            if (c == CharacterCursor.END) {
                throw new MalformedHistoryException(line, column, "a bracket that is never closed");
            }
            elements.add(form(depth + 1));
        }
    }

    private Value map(int depth) throws IOException, MalformedHistoryException {
        long line = in.line();
        long column = in.column();
        List<Value> flat = elements('}', depth);
        if (flat.size() % 2 != 0) {
            throw new MalformedHistoryException(
                    line, column, "a map with a key but no value for it");
        }
        LinkedHashMap<Value, Value> entries = new LinkedHashMap<>();
        for (int i = 0; i < flat.size(); i += 2) {
            if (entries.put(flat.get(i), flat.get(i + 1)) != null) {
                throw new MalformedHistoryException(
                        line, column, "a map with the key " + flat.get(i) + " twice");
            }
        }
        return new Value.MapValue(entries);
    }

    private Value dispatch(int depth) throws IOException, MalformedHistoryException {
        return switch (in.peekSecond()) {
            case '{' -> {
                in.take();
                yield new Value.SetValue(new LinkedHashSet<>(elements('}', depth)));
            }
            case '"' -> {
                in.take();
                yield new Value.TaggedValue("regex", tokens.pattern());
            }
            case '<' -> throw fault("an unreadable object (#<...>)");
            default -> {
                String tag = tag();
                yield tag.startsWith("#")
                        ? new Value.Symbol("#" + tag)
                        : new Value.TaggedValue(tag, form(depth + 1));
            }
        };
    }

    MalformedHistoryException fault(String problem) {
        return new MalformedHistoryException(in.line(), in.column(), problem);
    }
}
