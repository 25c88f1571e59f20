package io.capstan.transfer.read;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Tells from the first rows of a CSV input what separates its fields: spreadsheets write
/// semicolons where a comma is the decimal sign.
final class SeparatorChoice {
    private static final char USUAL = ',';
    private static final List<Character> CANDIDATES = List.of(USUAL, ';', '\t', '|');

    /// Rows that are looked at.
    private static final int MAX_ROWS = 200;

    private final String beginning;
    private final FieldSyntax syntax;
    private final long line;

    /// `line`: where `beginning` begins.
    SeparatorChoice(String beginning, FieldSyntax syntax, long line) {
        this.beginning = beginning;
        this.syntax = syntax;
        this.line = line;
    }

    /// With which one of the first rows names this column; if none does, the one with the most
    /// fields, so that a message can list them.
    char ofColumn(String column) throws IOException {
        Map<Character, Integer> widths = new LinkedHashMap<>();
        List<Character> naming = new ArrayList<>();
        for (char candidate : CANDIDATES) {
            List<List<@Nullable String>> rows = rows(candidate);
            widths.put(candidate, rows.stream().mapToInt(List::size).max().orElse(0));
            if (anyNames(rows, column)) naming.add(candidate);
        }
        return naming.isEmpty() ? best(widths).getFirst() : only(naming);
    }

    private static boolean anyNames(List<List<@Nullable String>> rows, String column) {
        for (List<@Nullable String> row : rows)
            for (String name : row)
                if (row.size() > 1 && name != null && name.strip().equals(column)) return true;
        return false;
    }

    /// With which the most of the first rows are a key and a value.
    char ofPairs() throws IOException {
        Map<Character, Integer> pairs = new LinkedHashMap<>();
        for (char candidate : CANDIDATES)
            pairs.put(candidate, (int) rows(candidate).stream().filter(PairRows::isPair).count());
        List<Character> best = best(pairs);
        if (best.getFirst() != USUAL) return only(best);
        return pairs.getOrDefault(USUAL, 0) > 0 && anyKeyHas(best.subList(1, best.size()))
                ? only(best)
                : USUAL;
    }

    /// Whether a key would hold another separator: `1;3,5` is 1 and 3,5 where the comma is the
    /// decimal sign, while `a,x;y` is a and x;y everywhere.
    private boolean anyKeyHas(List<Character> others) throws IOException {
        return rows(USUAL).stream()
                .map(row -> String.valueOf(row.getFirst()))
                .anyMatch(key -> others.stream().anyMatch(other -> key.indexOf(other) >= 0));
    }

    /// All candidates with the highest number, in their order.
    private static List<Character> best(Map<Character, Integer> numbers) {
        int most = Collections.max(numbers.values());
        return numbers.entrySet().stream()
                .filter(entry -> entry.getValue() == most)
                .map(Map.Entry::getKey)
                .toList();
    }

    private char only(List<Character> candidates) {
        if (candidates.size() == 1) return candidates.getFirst();
        String names =
                candidates.stream().map(FieldSyntax::name).collect(Collectors.joining(" or "));
        throw new MalformedRow(
                line, "the fields may be separated by " + names + "; say which with --separator");
    }

    /// The first rows that are not blank, up to one that is none.
    private List<List<@Nullable String>> rows(char separator) throws IOException {
        List<List<@Nullable String>> rows = new ArrayList<>();
        DecodedInput text =
                new DecodedInput(
                        new ByteArrayInputStream(beginning.getBytes(StandardCharsets.UTF_8)),
                        Optional.of(TextEncoding.UTF_8),
                        false);
        FieldReader fields = new FieldReader(text, syntax.withSeparator(separator));
        try {
            for (var row = fields.next();
                    !row.isEmpty() && rows.size() < MAX_ROWS;
                    row = fields.next()) if (!FieldRows.isBlank(row)) rows.add(row);
        } catch (MalformedRow e) {
            // The rows before it tell enough; whoever reads them all will meet it again.
        }
        return rows;
    }
}
