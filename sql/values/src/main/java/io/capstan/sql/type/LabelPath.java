package io.capstan.sql.type;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A value of `ltree`: the labels from the root of a tree to a node, such as `europe.france.brest`.
public record LabelPath(List<String> labels) {
    /// More labels in a path, or words in a pattern, fail with 54000.
    static final int MAX_LABELS = 65_535;

    /// A longer label fails with 42622. This limit and hyphens are those of PostgreSQL 16, for its
    /// dumps.
    private static final int MAX_LABEL_CHARACTERS = 1000;

    public LabelPath {
        checkCount(labels.size());
        labels = List.copyOf(labels);
    }

    public static LabelPath parse(String text) {
        var in = new TextCursor("ltree", text);
        List<String> labels = new ArrayList<>();
        while (!in.atEnd()) {
            if (!labels.isEmpty()) in.expect(".");
            labels.add(label(in));
        }
        return new LabelPath(labels);
    }

    static String label(TextCursor in) {
        String label =
                in.takeWhile(next ->
                        next == '_'
                                || next == '-'
                                || Character.isAlphabetic(next)
                                || Character.isDigit(next));
        if (label.isEmpty()) throw in.error();
        if (Texts.length(label) > MAX_LABEL_CHARACTERS)
            throw SqlErrors.of(
                    SqlState.NAME_TOO_LONG,
                    "a label can have at most %s characters",
                    MAX_LABEL_CHARACTERS);
        return label;
    }

    static void checkCount(int labels) {
        if (labels > MAX_LABELS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a path or its pattern can have at most %s labels",
                    MAX_LABELS);
    }

    public int size() {
        return labels.size();
    }

    public LabelPath slice(int from, int until) {
        return new LabelPath(labels.subList(from, until));
    }

    public LabelPath plus(LabelPath below) {
        return new LabelPath(Stream.concat(labels.stream(), below.labels.stream()).toList());
    }

    /// How many labels at the start both have in common.
    public int sharedLabels(LabelPath other) {
        int count = 0;
        while (count < Math.min(size(), other.size())
                && labels.get(count).equals(other.labels.get(count))) count++;
        return count;
    }

    public boolean startsWith(LabelPath ancestor) {
        return sharedLabels(ancestor) == ancestor.size();
    }

    @Override
    public String toString() {
        return String.join(".", labels);
    }
}
