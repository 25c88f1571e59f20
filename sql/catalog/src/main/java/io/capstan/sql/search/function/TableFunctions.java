package io.capstan.sql.search.function;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.search.QueryRewrite;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsVector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/// The functions of text search that run a query: `ts_stat`, and `ts_rewrite` with a table of
/// rules.
final class TableFunctions {
    /// The heap of one lexeme's counts, without the lexeme.
    private static final int COUNTS_BYTES = 128;

    /// In how many documents a lexeme occurs, and how often in all.
    private record Counts(long documents, long occurrences) {
        Counts plus(Counts other) {
            return new Counts(documents + other.documents, occurrences + other.occurrences);
        }
    }

    private TableFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.setReturning(
                "ts_stat(text, text?) (word text, ndoc int4, nentry int4)",
                TableFunctions::statistics);
        registry.scalar(
                "ts_rewrite(tsquery, text) tsquery",
                (FunctionBody.Reading) TableFunctions::rewrite);
    }

    private static Iterator<RecordValue> statistics(Arguments a) {
        int weights =
                a.textOr(1, "")
                        .chars()
                        .map(Positions::weightOf)
                        .filter(weight -> weight >= 0)
                        .reduce(0, (bits, weight) -> bits | 1 << weight);
        var counts = new TreeMap<Bytes, Counts>(Comparator.reverseOrder());
        List<SqlType> columns =
                a.context()
                        .routines()
                        .query(
                                a.text(0),
                                row -> {
                                    if (row.length != 1 || !(row[0] instanceof TsVector vector))
                                        return;
                                    for (TsVector.Lexeme lexeme : vector.lexemes()) {
                                        long occurrences =
                                                weights == 0
                                                        ? Math.max(1, lexeme.places().length)
                                                        : Arrays.stream(lexeme.places())
                                                                .filter(place ->
                                                                        (weights
                                                                                                >> Positions
                                                                                                        .weight(
                                                                                                                place)
                                                                                        & 1)
                                                                                != 0)
                                                                .count();
                                        if (occurrences > 0)
                                            counts.merge(
                                                    lexeme.word().compact(),
                                                    new Counts(1, occurrences),
                                                    Counts::plus);
                                    }
                                    a.context().reserveValue((long) COUNTS_BYTES * counts.size());
                                });
        if (!are(columns, TypeKind.TSVECTOR, 1))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "ts_stat query must return one tsvector column");
        return counts.entrySet().stream()
                .map(entry ->
                        a.record(
                                entry.getKey().utf8(),
                                entry.getValue().documents(),
                                entry.getValue().occurrences()))
                .iterator();
    }

    private static TsQuery rewrite(Arguments a) {
        TsQuery query = QueryFunctions.query(a, 0);
        if (query.root() == null) return query;
        var rewrite = new QueryRewrite(query);
        rewrite.normalize();
        List<SqlType> columns =
                a.context()
                        .routines()
                        .query(
                                a.text(1),
                                row -> {
                                    if (row.length != 2
                                            || !(row[0] instanceof TsQuery target)
                                            || !(row[1] instanceof TsQuery substitute)) return;
                                    rewrite.replace(target, substitute);
                                    // Rules can multiply the query; this holds it to its limits.
                                    var _ = rewrite.result();
                                    rewrite.normalize();
                                });
        if (!are(columns, TypeKind.TSQUERY, 2))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "ts_rewrite query must return two tsquery columns");
        return rewrite.result();
    }

    private static boolean are(List<SqlType> columns, TypeKind kind, int count) {
        return columns.size() == count
                && columns.stream().allMatch(type -> type.is(SqlType.of(kind)));
    }
}
