package io.capstan.sql.parser;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Edits the text of a policy's expression, in which relations have their schemas and, if there is
/// a subquery, columns have their tables.
public final class PolicyText {
    private PolicyText() {}

    public static boolean hasSubquery(String sql) {
        return tokens(sql).stream()
                .anyMatch(token -> List.of("select", "values", "table").contains(token.syntax()));
    }

    /// Puts the schema before each call of the routine that has none.
    public static String qualifyCalls(String sql, List<String> routine) {
        List<Token> tokens = tokens(sql);
        var text = new StringBuilder(sql);
        for (int i = tokens.size() - 2; i >= 0; i--)
            if (isWord(tokens, i, routine.getLast())
                    && tokens.get(i + 1).syntax().equals("(")
                    && !isDot(tokens, i - 1))
                text.insert(tokens.get(i).start(), Identifiers.quote(routine.getFirst()) + ".");
        return text.toString();
    }

    /// Replaces `schema.name` of a routine, type or collation.
    public static String renameObject(String sql, List<String> old, List<String> renamed) {
        List<Token> tokens = tokens(sql);
        SortedMap<Integer, String> edits = new TreeMap<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (!isAt(tokens, i, old)) continue;
            edits.put(i, renamed.getFirst());
            edits.put(i + 2, renamed.getLast());
        }
        return edited(sql, tokens, edits);
    }

    /// Replaces `schema.relation`, and the relation's name before a column.
    public static String renameRelation(String stored, List<String> old, List<String> renamed) {
        String sql = renameObject(stored, old, renamed);
        List<Token> tokens = tokens(sql);
        SortedMap<Integer, String> edits = new TreeMap<>();
        for (int i = 0; i < tokens.size(); i++)
            if (isWord(tokens, i, old.getLast())
                    && isDot(tokens, i + 1)
                    && !isDot(tokens, i - 1)
                    && !isAt(tokens, i, renamed)) edits.put(i, renamed.getLast());
        return edited(sql, tokens, edits);
    }

    /// Replaces the column after the name of the relation, or after one of its aliases.
    public static String renameColumn(
            String sql, List<String> relation, String old, String renamed) {
        List<Token> tokens = tokens(sql);
        List<String> qualifiers = new ArrayList<>(List.of(relation.getLast()));
        for (int i = 0; i + 3 < tokens.size(); i++) {
            int alias = i + (tokens.get(i + 3).syntax().equals("as") ? 4 : 3);
            if (isAt(tokens, i, relation) && tokens.get(alias).isName())
                qualifiers.add(tokens.get(alias).value());
        }
        SortedMap<Integer, String> edits = new TreeMap<>();
        for (int i = 0; i < tokens.size(); i++)
            for (String qualifier : qualifiers)
                if (isAt(tokens, i, List.of(qualifier, old))) edits.put(i + 2, renamed);
        return edited(sql, tokens, edits);
    }

    private static boolean isAt(List<Token> tokens, int index, List<String> twoNames) {
        return isWord(tokens, index, twoNames.getFirst())
                && isDot(tokens, index + 1)
                && isWord(tokens, index + 2, twoNames.getLast());
    }

    private static boolean isWord(List<Token> tokens, int index, String word) {
        return index < tokens.size()
                && tokens.get(index).isLabel()
                && tokens.get(index).value().equals(word);
    }

    private static boolean isDot(List<Token> tokens, int index) {
        return index >= 0 && index < tokens.size() && tokens.get(index).syntax().equals(".");
    }

    private static String edited(String sql, List<Token> tokens, SortedMap<Integer, String> names) {
        var text = new StringBuilder(sql);
        names.reversed()
                .forEach((index, name) ->
                        text.replace(
                                tokens.get(index).start(),
                                tokens.get(index).end(),
                                Identifiers.quote(name)));
        return text.toString();
    }

    private static List<Token> tokens(String sql) {
        List<Token> tokens = new ArrayList<>();
        for (var in = new Tokens(sql, _ -> {}); !in.at(Token.Kind.END); ) tokens.add(in.next());
        return tokens;
    }
}
