package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The [related rows][ReadExtra.RelatedRows] of a statement's last read. A later read at the same
/// time is answered from them as the shard would answer it, and only then do they count as read.
final class RowsReadAhead {
    private record Kept(
            TableId table, Outcome.Done answer, boolean isFromLeader, Map<Bytes, Row> rows) {}

    /// What the reads of the present step ask for.
    Optional<ReadExtra> wanted = Optional.empty();

    private @Nullable Kept kept;

    void forget() {
        kept = null;
    }

    Outcome.Done keep(TableId table, ReadTime asked, Outcome.Done answer) {
        if (((TransactionResult.RowsRead) answer.result()).extra().orElse(null)
                instanceof ReadExtra.Rows found) {
            Map<Bytes, Row> rows = new LinkedHashMap<>();
            for (Row row : found.rows()) rows.put(row.key(), row);
            kept = new Kept(table, answer, !asked.isExact(), rows);
        }
        return answer;
    }

    /// Null if it has none of the rows. Those that it lacks are `unread`.
    Outcome.@Nullable Done answer(TableId table, RowsToRead target, ReadTime time) {
        if (kept == null
                || !kept.table().equals(table)
                || !serves(kept, time)
                || !(target instanceof RowsToRead.Keys asked)) return null;
        List<Row> rows = new ArrayList<>();
        List<Bytes> unread = new ArrayList<>(0);
        for (Bytes key : asked.keys()) {
            Row row = kept.rows().get(key);
            if (row == null) unread.add(key);
            else rows.add(row);
        }
        return rows.isEmpty()
                ? null
                : kept.answer()
                        .withResult(
                                new TransactionResult.RowsRead(
                                        rows,
                                        Optional.empty(),
                                        unread,
                                        List.of(),
                                        false,
                                        List.of()));
    }

    /// A deposed leader may answer for an exact time, and does not know of later changes.
    private static boolean serves(Kept kept, ReadTime time) {
        return time.time().equals(kept.answer().stamp())
                && (time.isExact()
                        || (time.choice() == ReadTime.Choice.UNCERTAIN && kept.isFromLeader()));
    }
}
