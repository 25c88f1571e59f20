package io.capstan.sql.function.pattern;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Rewrites POSIX's basic and extended regular expressions as advanced ones (PostgreSQL's manual,
/// 9.7.3.7).
final class RegexDialects {
    private static final Pattern PIECE =
            Pattern.compile("\\[\\^?+]?+(?:\\[([:.=]).*?\\1]|[^]])*+]|\\\\?.", Pattern.DOTALL);

    private RegexDialects() {}

    static String advanced(String pattern, boolean isBasic) {
        List<String> pieces = PIECE.matcher(pattern).results().map(MatchResult::group).toList();
        var out = new StringBuilder();
        for (int i = 0; i < pieces.size(); i++) {
            String piece = pieces.get(i);
            String before = i == 0 ? "\\(" : pieces.get(i - 1);
            String after = i + 1 == pieces.size() ? "\\)" : pieces.get(i + 1);
            out.append(isBasic ? ofBasic(piece, before, after) : withoutEscapes(piece));
        }
        return out.toString();
    }

    private static String ofBasic(String piece, String before, String after) {
        return switch (piece) {
            case "(", ")", "{", "}", "|", "+", "?" -> "\\" + piece;
            case "\\(", "\\)", "\\{", "\\}" -> piece.substring(1);
            case "\\<" -> "\\m";
            case "\\>" -> "\\M";
            case "^" -> before.equals("\\(") ? piece : "\\^";
            case "$" -> after.equals("\\)") ? piece : "\\$";
            case "*" -> before.equals("\\(") || before.equals("^") ? "\\*" : piece;
            default -> piece.matches("\\\\[1-9]") ? piece : withoutEscapes(piece);
        };
    }

    private static String withoutEscapes(String piece) {
        if (piece.startsWith("[")) return piece.replace("\\", "\\\\");
        return piece.matches("\\\\\\p{Alnum}") ? piece.substring(1) : piece;
    }
}
