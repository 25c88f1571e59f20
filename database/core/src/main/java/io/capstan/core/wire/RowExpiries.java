package io.capstan.core.wire;

import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;

/// Encodes the expiry times of a result's rows apart from the rows, whose form older clients must
/// still read. Between nodes they follow the result; clients get them as [Envelope#ROW_EXPIRIES].
public final class RowExpiries {
    private RowExpiries() {}

    public static boolean occurIn(Result result) {
        for (Row row : rowsOf(result)) if (row.hasOwnExpiry()) return true;
        return false;
    }

    public static void write(Result result, WireWriter out) {
        for (Row row : rowsOf(result)) out.varint(row.expiry().value());
    }

    /// The result with the expiry times that [#write] wrote for it.
    public static Result read(Result result, WireReader in) {
        List<Row> rows = new ArrayList<>();
        for (Row row : rowsOf(result)) rows.add(row.withExpiry(new HybridTime(in.varint())));
        if (rows.stream().noneMatch(Row::hasOwnExpiry))
            throw new MalformedDataException("expiry times of a result in which no row expires");
        return withRows(result, rows);
    }

    public static Result removeFrom(Result result) {
        return withRows(
                result,
                rowsOf(result).stream().map(row -> row.withExpiry(HybridTime.ZERO)).toList());
    }

    private static List<Row> rowsOf(Result result) {
        if (result instanceof Result.Rows found) return found.rows();
        if (result instanceof Result.ConditionFailed failed) return failed.actual();
        if (result instanceof TransactionResult.PartRead part) return part.rows();
        return result instanceof TransactionResult.RowsRead read ? read.rows() : List.of();
    }

    private static Result withRows(Result result, List<Row> rows) {
        if (result instanceof Result.Rows found)
            return new Result.Rows(rows, found.continuation(), found.earlierPositions());
        if (result instanceof Result.ConditionFailed failed)
            return new Result.ConditionFailed(failed.key(), rows);
        if (result instanceof TransactionResult.PartRead part) return part.withRows(rows);
        if (result instanceof TransactionResult.RowsRead read)
            return new TransactionResult.RowsRead(
                    rows,
                    read.page(),
                    read.unread(),
                    read.skipped(),
                    read.changed(),
                    read.positions(),
                    read.isTableFresh(),
                    read.extra());
        return result;
    }
}
