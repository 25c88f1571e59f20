package io.capstan.cli.sql;

import io.capstan.cli.sql.StatementSplitter.Piece;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/// Words errors and notices for people. An error with a position shows its line, and a caret below.
final class ErrorText {
    /// The most characters shown on each side of the caret.
    private static final int CONTEXT_LENGTH = 60;

    private ErrorText() {}

    /// Describes the failure of a statement. `file` is empty for one that was typed.
    static List<String> of(SQLException error, Piece statement, String file) {
        String place = file.isEmpty() ? "" : file + ":" + statement.codeLine() + ": ";
        ServerErrorMessage report =
                error instanceof PSQLException known ? known.getServerErrorMessage() : null;
        if (report == null) return List.of(place + "ERROR: " + error.getMessage());
        List<String> lines = new ArrayList<>();
        lines.add(
                place
                        + report.getSeverity()
                        + " "
                        + report.getSQLState()
                        + ": "
                        + report.getMessage());
        if (report.getPosition() > 0 && !statement.text().startsWith("\\"))
            lines.addAll(pointAt(statement, report.getPosition()));
        addFields(report, lines);
        return lines;
    }

    static List<String> of(SQLWarning notice) {
        ServerErrorMessage report =
                notice instanceof PSQLWarning known ? known.getServerErrorMessage() : null;
        if (report == null) return List.of("WARNING: " + notice.getMessage());
        List<String> lines =
                new ArrayList<>(List.of(report.getSeverity() + ": " + report.getMessage()));
        addFields(report, lines);
        return lines;
    }

    private static void addFields(ServerErrorMessage report, List<String> lines) {
        if (report.getDetail() != null) lines.add("DETAIL: " + report.getDetail());
        if (report.getHint() != null) lines.add("HINT: " + report.getHint());
        if (report.getWhere() != null) lines.add("CONTEXT: " + report.getWhere());
    }

    /// `position` counts code points from 1.
    private static List<String> pointAt(Piece statement, int position) {
        String text = statement.text().replace('\t', ' ');
        int at =
                text.offsetByCodePoints(
                        0, Math.min(position - 1, text.codePointCount(0, text.length())));
        long line = statement.line() + text.chars().limit(at).filter(c -> c == '\n').count();
        String before = text.substring(text.lastIndexOf('\n', at - 1) + 1, at);
        String after = text.substring(at).lines().findFirst().orElse("");
        if (before.length() > CONTEXT_LENGTH)
            before = "..." + before.substring(before.length() - CONTEXT_LENGTH);
        if (after.length() > CONTEXT_LENGTH) after = after.substring(0, CONTEXT_LENGTH) + "...";
        String lead = "LINE " + line + ": " + before;
        return List.of(lead + after, " ".repeat(AlignedTable.width(lead)) + "^");
    }
}
