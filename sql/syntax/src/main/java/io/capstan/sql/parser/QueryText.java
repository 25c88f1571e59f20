package io.capstan.sql.parser;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Edits the text of a query at the positions that its syntax tree gives. All else keeps its
/// spelling.
public final class QueryText {
    /// Replaces the characters from the entry's key up to `end`.
    private record Edit(int end, String replacement) {}

    /// The keywords that a query can do without.
    private static final List<String> SPELLING_ONLY =
            List.of(
                    """
                    all and any array as asc asymmetric between bigint boolean both cast char character cross day \
                    dec decimal distinct double escape exclude fetch first float for from hour ilike in inner int \
                    integer is isnull last lateral like minute month national natural nchar next no not notnull \
                    nulls numeric only operator others outer precision real row rows second similar smallint some \
                    symmetric time timestamp to varchar varying with without year zone\
                    """
                            .split(" ", -1));

    private final String text;
    private final List<Token> tokens;
    private final Map<Integer, Integer> indexByPosition = new TreeMap<>();
    private final Map<Integer, Edit> edits = new TreeMap<>();

    /// `TABLE t` is first written as `SELECT * FROM t`, so that its star has a position.
    public QueryText(String original) {
        List<Token> written = tokensOf(original);
        Map<Integer, Edit> shorthands = new TreeMap<>();
        for (int i = 0; i + 1 < written.size(); i++) {
            Token word = written.get(i);
            Token next = written.get(i + 1);
            boolean isLabel = i > 0 && List.of("as", ".").contains(written.get(i - 1).syntax());
            if (word.syntax().equals("table")
                    && !isLabel
                    && (next.isName() || next.syntax().equals("only"))) {
                shorthands.put(word.start(), new Edit(word.end(), "SELECT * FROM"));
            }
        }
        text = apply(shorthands, original);
        tokens = tokensOf(text);
        tokens.forEach(token -> indexByPosition.put(token.position(), indexByPosition.size()));
    }

    public Query parse() {
        return Parser.parseQuery(text);
    }

    public String source() {
        return text;
    }

    /// Whether another spelling of the query has all keywords that say something. A clause that its
    /// printer has overlooked would show here. Keywords that are used as `names` may have been
    /// renamed.
    public boolean keepsItsClausesIn(String printed, Set<String> names) {
        List<String> words = tokensOf(printed).stream().map(Token::value).toList();
        return tokens.stream()
                .filter(token -> token.keyword() != null)
                .map(Token::value)
                .allMatch(word ->
                        words.contains(word)
                                || names.contains(word)
                                || SPELLING_ONLY.contains(word));
    }

    public String edited() {
        return apply(edits, text);
    }

    /// Replaces the unqualified name at this position.
    public void replaceName(int position, String replacement) {
        Integer index = indexByPosition.get(position);
        if (index != null) {
            replace(index, index, replacement);
        }
    }

    /// Whether the name or string at this position has this value.
    public boolean hasAt(int position, String value) {
        Integer index = indexByPosition.get(position);
        return index != null && tokens.get(index).value().equals(value);
    }

    /// Replaces the name at this position with all its parts.
    public void replaceQualifiedName(int position, String replacement) {
        Integer first = indexByPosition.get(position);
        if (first == null) return;
        int last = first;
        while (areAt(last + 1, ".")) last += 2;
        replace(first, last, replacement);
    }

    /// Replaces `*`, `t.*` or `(t).*`. The position is that of `t`, if there is one.
    public void replaceStar(int position, List<String> items) {
        Integer first = indexByPosition.get(position);
        if (first == null || items.isEmpty()) {
            return;
        }
        int last = first;
        while (areAt(last + 1, ".")) {
            last += 2;
        }
        if (areAt(first - 1, "(") && areAt(last + 1, ")", ".", "*")) {
            edits.remove(tokens.get(first).start());
            replace(first - 1, last + 3, String.join(", ", items));
        } else if (areAt(last, "*")
                && !hasAlias(last)
                && !(areAt(first - 1, "(") && !isListStart(first - 1))) {
            replace(first, last, String.join(", ", items));
        }
    }

    /// Edits the row constructor at this position: keeps the items that `kept` says, and appends
    /// NULLs. Call it after all edits inside the items.
    public void replaceItems(int position, List<Boolean> kept, int nulls) {
        Integer first = indexByPosition.get(position);
        if (first == null) return;
        int open = areAt(first, "row") ? first + 1 : first;
        List<Integer> separators = areAt(open, "(") ? separators(open) : List.of();
        if (separators.size() != Math.max(1, kept.size()) + 1) return;
        int start = tokens.get(first).start();
        int end = tokens.get(separators.getLast()).end();
        List<String> items = new ArrayList<>();
        for (int i = 0; i < kept.size(); i++) {
            if (kept.get(i))
                items.add(editedBetween(separators.get(i), separators.get(i + 1)).strip());
        }
        items.addAll(Collections.nCopies(nulls, "NULL"));
        edits.keySet().removeIf(at -> at >= start && at < end);
        replace(first, separators.getLast(), "ROW(" + String.join(", ", items) + ")");
    }

    /// The parenthesis at this index, the commas of its list, and the one that closes it.
    private List<Integer> separators(int open) {
        List<Integer> found = new ArrayList<>(List.of(open));
        for (int i = open + 1, depth = 1; depth > 0 && i < tokens.size(); i++) {
            if (areAt(i, "(") || areAt(i, "[")) depth++;
            if (areAt(i, ")") || areAt(i, "]")) depth--;
            if (depth == 0 || (depth == 1 && areAt(i, ","))) found.add(i);
        }
        return found;
    }

    private String editedBetween(int leftSeparator, int rightSeparator) {
        int start = tokens.get(leftSeparator).end();
        int end = tokens.get(rightSeparator).start();
        Map<Integer, Edit> inside = new TreeMap<>();
        edits.forEach((at, edit) -> {
            if (at >= start && at < end) inside.put(at, edit);
        });
        return apply(inside, text.substring(0, end)).substring(start);
    }

    /// Turns `a NATURAL JOIN b` into `a JOIN b USING (columns)`.
    public void replaceNatural(FromItem.Join join, List<String> columns) {
        String condition =
                columns.isEmpty()
                        ? " ON true"
                        : columns.stream()
                                .map(Identifiers::quote)
                                .collect(joining(", ", " USING (", ")"));
        for (int i = 1; i < tokens.size(); i++) {
            int keyword = i;
            while (areAt(i, "natural") && keyword < i + 3 && !areAt(keyword, "join")) {
                keyword++;
            }
            if (keyword > i && areAt(keyword, "join")) {
                var in = new Tokens(text, _ -> {});
                IntStream.rangeClosed(0, keyword).forEach(_ -> in.next());
                if (FromGrammar.operand(in).equals(join.right())) {
                    int end =
                            tokens.get(
                                            indexByPosition.getOrDefault(
                                                            in.position(), tokens.size())
                                                    - 1)
                                    .end();
                    edits.put(tokens.get(i).start(), new Edit(tokens.get(i + 1).start(), ""));
                    edits.put(end, new Edit(end, condition));
                }
            }
        }
    }

    private boolean hasAlias(int star) {
        return areAt(star + 1, "as") || (star + 1 < tokens.size() && tokens.get(star + 1).isName());
    }

    /// Tells `ROW(t.*)` and `VALUES (t.*)` from `(t.*)`, which would become a row.
    private boolean isListStart(int parenthesis) {
        return areAt(parenthesis - 1, "row") || areAt(parenthesis - 1, "values");
    }

    private boolean areAt(int index, String... syntax) {
        return index >= 0
                && index + syntax.length <= tokens.size()
                && IntStream.range(0, syntax.length)
                        .allMatch(i -> tokens.get(index + i).syntax().equals(syntax[i]));
    }

    /// `SELECT*FROM` needs spaces once the star is a name.
    private void replace(int first, int last, String replacement) {
        int start = tokens.get(first).start();
        int end = tokens.get(last).end();
        String before =
                first > 0 && tokens.get(first - 1).isLabel() && tokens.get(first - 1).end() == start
                        ? " "
                        : "";
        String after =
                last + 1 < tokens.size()
                                && tokens.get(last + 1).isLabel()
                                && tokens.get(last + 1).start() == end
                        ? " "
                        : "";
        edits.put(start, new Edit(end, before + replacement + after));
    }

    private static List<Token> tokensOf(String text) {
        List<Token> tokens = new ArrayList<>();
        for (var in = new Tokens(text, _ -> {}); !in.at(Token.Kind.END); ) {
            tokens.add(in.next());
        }
        return tokens;
    }

    private static String apply(Map<Integer, Edit> edits, String text) {
        var result = new StringBuilder();
        int copied = 0;
        for (Map.Entry<Integer, Edit> edit : edits.entrySet()) {
            result.append(text, copied, edit.getKey()).append(edit.getValue().replacement());
            copied = edit.getValue().end();
        }
        return result.append(text, copied, text.length()).toString();
    }
}
