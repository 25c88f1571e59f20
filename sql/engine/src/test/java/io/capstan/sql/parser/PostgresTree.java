package io.capstan.sql.parser;

import java.util.List;
import java.util.regex.Pattern;

/// Removes from PostgreSQL's tree, in JSON, what only records how the statement was spelled.
final class PostgresTree {
    /// A regular expression and its replacement, both with ' for ".
    private record Rewrite(Pattern pattern, String replacement) {
        Rewrite(String pattern, String replacement) {
            this(Pattern.compile(pattern.replace('\'', '"')), replacement.replace('\'', '"'));
        }
    }

    private static final String PG_CATALOG = "\\{'String':\\{'sval':'pg_catalog'}},";
    private static final Pattern FRAME_OPTIONS = Pattern.compile("\"frameOptions\":(\\d+)");
    private static final int FRAME_WRITTEN_WITH_BETWEEN = 0x10;

    private static final List<Rewrite> REWRITES =
            List.of(
                    new Rewrite(",?'(location|stmt_\\w+|funcformat|row_format|inh)':[^,}]+", ""),
                    new Rewrite("AEXPR_(LIKE|ILIKE|SIMILAR)", "AEXPR_OP"),
                    new Rewrite("'name':\\[" + PG_CATALOG, "'name':["),
                    new Rewrite(PG_CATALOG + "(?=\\{'String':\\{'sval':'(substring|overlay)')", ""),
                    new Rewrite("'operName':\\[\\{'String':\\{'sval':'='}}],", ""),
                    new Rewrite("'arrayBounds':\\[[^]]*]", "'array'"),
                    new Rewrite("'RangeFunction':\\{'lateral':true,", "'RangeFunction':{"),
                    new Rewrite("SORTBY_ASC", "SORTBY_DEFAULT"),
                    new Rewrite("(SORTBY_DEFAULT','sortby_nulls':'SORTBY_NULLS_)LAST", "$1DEFAULT"),
                    new Rewrite("(SORTBY_DESC','sortby_nulls':'SORTBY_NULLS_)FIRST", "$1DEFAULT"));

    private PostgresTree() {}

    static String normalize(String json) {
        String tree = json;
        for (Rewrite rewrite : REWRITES) {
            tree = rewrite.pattern().matcher(tree).replaceAll(rewrite.replacement());
        }
        return FRAME_OPTIONS
                .matcher(tree)
                .replaceAll(options ->
                        "frame"
                                + (Integer.parseInt(options.group(1))
                                        | FRAME_WRITTEN_WITH_BETWEEN));
    }
}
