package io.capstan.cli.sql;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.core.TransactionState;

/// Suggests words for the Tab key: tables where a table belongs, otherwise keywords and the columns
/// of the tables that the statement names.
public final class Completions {
    private static final List<String> COMMANDS =
            List.of(
                    "\\d",
                    "\\dt",
                    "\\di",
                    "\\dv",
                    "\\ds",
                    "\\i",
                    "\\format",
                    "\\x",
                    "\\timing",
                    "\\?",
                    "\\q");
    private static final List<String> FIRST_WORDS =
            words(
                    """
                    alter begin commit copy create deallocate delete drop execute explain insert prepare
                    release reset rollback savepoint select set show truncate update values with
                    """);
    private static final List<String> KEYWORDS =
            words(
                    """
                    between bigint boolean cascade case check column committed conflict constraint default
                    desc distinct except exists foreign from group having index integer intersect interval
                    into isolation join jsonb key lateral left level like limit nothing null numeric offset
                    order over partition primary references repeatable returning select sequence serial
                    serializable set table text timestamptz union unique update using values view where
                    """);
    private static final Pattern BEFORE_TABLE =
            Pattern.compile(
                    "(?i)(\\b(from|join|into|update|table|truncate|copy|references)|\\\\dt?)\\s+$");

    private final ShellConnection connection;
    private final Map<String, List<String>> columnsByTable = new TreeMap<>();

    public Completions(ShellConnection connection) {
        this.connection = connection;
    }

    /// The words that may replace `word`, which begins at `wordStart` of the text.
    public List<String> suggest(String text, int wordStart, String word) {
        return candidates(text, text.substring(0, wordStart), word)
                .filter(candidate -> candidate.startsWith(word))
                .distinct()
                .toList();
    }

    private Stream<String> candidates(String text, String before, String word) {
        if (word.startsWith("\\")) return COMMANDS.stream();
        if (before.isBlank() || before.strip().endsWith(";")) return inCaseOf(word, FIRST_WORDS);
        refresh();
        if (BEFORE_TABLE.matcher(before).find()) return columnsByTable.keySet().stream();
        List<String> named =
                columnsByTable.keySet().stream().filter(words(text)::contains).toList();
        Stream<String> columns =
                columnsByTable.entrySet().stream()
                        .filter(table -> named.isEmpty() || named.contains(table.getKey()))
                        .flatMap(table -> table.getValue().stream());
        return before.endsWith(".") ? columns : Stream.concat(columns, inCaseOf(word, KEYWORDS));
    }

    /// Reads the names anew, but not inside the user's transaction, which a query would affect.
    void refresh() {
        if (connection.transactionState() != TransactionState.IDLE) return;
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(2);
            ResultSet names = statement.executeQuery(CatalogQueries.NAMES);
            columnsByTable.clear();
            while (names.next())
                columnsByTable
                        .computeIfAbsent(names.getString(1), _ -> new ArrayList<>())
                        .add(names.getString(2));
        } catch (SQLException _) {
            // The old names will do. The user's next statement reports what is wrong.
        }
    }

    private static Stream<String> inCaseOf(String typed, List<String> keywords) {
        boolean upper = !typed.isEmpty() && Character.isUpperCase(typed.charAt(0));
        return keywords.stream().map(keyword -> upper ? keyword.toUpperCase(Locale.ROOT) : keyword);
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("[\\s,;().]+", -1));
    }
}
