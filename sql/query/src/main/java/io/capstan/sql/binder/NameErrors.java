package io.capstan.sql.binder;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The errors for names that are not in scope, with a hint at what may have been meant.
final class NameErrors {
    /// A name that needs more edits than this is not suggested.
    private static final int MAX_EDITS = 3;

    private static final String UNREACHABLE =
            ", but it cannot be referenced from this part of the query.";

    private record Suggestion(String table, String column, int edits) {}

    private NameErrors() {}

    static SqlException missingTable(Scope scope, String name) {
        for (ScopeTable table : scope.allTables().toList()) {
            if (table.name().equals(name)) {
                return invalidReference(SqlState.UNDEFINED_TABLE, name)
                        .withHint("There is an entry for table \"" + name + "\"" + UNREACHABLE);
            }
            if (table.relation() != null && table.relation().name().equals(name)) {
                return invalidReference(SqlState.UNDEFINED_TABLE, name)
                        .withHint(
                                "Perhaps you meant to reference the table alias \""
                                        + table.name()
                                        + "\".");
            }
        }
        return new SqlException(
                SqlState.UNDEFINED_TABLE, "missing FROM-clause entry for table \"" + name + "\"");
    }

    static SqlException invalidReference(SqlState state, @Nullable String table) {
        return new SqlException(
                state, "invalid reference to FROM-clause entry for table \"" + table + "\"");
    }

    static SqlException missingColumn(Scope scope, Expr.ColumnRef reference) {
        String name = reference.name();
        if (Column.isSystemName(name)) {
            return SqlException.unsupported("system column " + name).at(reference.position());
        }
        boolean qualified = !reference.qualifier().isEmpty();
        String shown =
                qualified ? reference.qualifier().getLast() + "." + name : "\"" + name + "\"";
        SqlException error =
                new SqlException(SqlState.UNDEFINED_COLUMN, "column " + shown + " does not exist")
                        .at(reference.position());
        List<Suggestion> closest = closestColumns(scope, name);
        if (!qualified && !closest.isEmpty() && closest.getFirst().edits() == 0) {
            return error.withHint(
                    "There is a column named \""
                            + name
                            + "\" in table \""
                            + closest.getFirst().table()
                            + "\""
                            + UNREACHABLE);
        }
        if (closest.isEmpty() || closest.size() > 2) {
            return error;
        }
        return error.withHint(
                closest.stream()
                        .map(found -> "the column \"" + found.table() + "." + found.column() + "\"")
                        .collect(joining(" or ", "Perhaps you meant to reference ", ".")));
    }

    private static List<Suggestion> closestColumns(Scope scope, String name) {
        List<Suggestion> all = new ArrayList<>();
        int fewest = Math.min(MAX_EDITS, name.length() / 2);
        for (ScopeTable table : scope.allTables().toList()) {
            for (NamedValue column : table.columns()) {
                int edits = editDistance(name, column.name());
                if (edits < fewest) {
                    all.clear();
                    fewest = edits;
                }
                if (edits == fewest) {
                    all.add(new Suggestion(table.name(), column.name(), edits));
                }
            }
        }
        return all;
    }

    private static int editDistance(String a, String b) {
        int[] previous = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 0; i < a.length(); i++) {
            int[] current = new int[previous.length];
            current[0] = i + 1;
            for (int j = 0; j < b.length(); j++) {
                int replaced = previous[j] + (a.charAt(i) == b.charAt(j) ? 0 : 1);
                current[j + 1] = Math.min(replaced, Math.min(previous[j + 1], current[j]) + 1);
            }
            previous = current;
        }
        return previous[b.length()];
    }
}
