package io.capstan.sqlstore.change;

import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The cursor of a table's rows, and their storage id. The keys of a directory table do not show
/// that id, and a feed must not continue silently in other storage.
///
/// @param mergedUntil for an available table: the reader has what one replica of each shard held at
///   this time, or is scanning since then
/// @param scansInserts whether the first scan finds what a COPY has inserted at its time
record SqlFeedCursor(
        int storageId, FeedCursor rows, Optional<HybridTime> mergedUntil, boolean scansInserts) {
    private static final Pattern FORM =
            Pattern.compile("sql(\\d{1,9})(?:m(\\d{1,19}))?(c?)\\.(.+)");

    /// A feed's cursor has one for its table, and then one for each descendant.
    static List<SqlFeedCursor> parseAll(String text) {
        return Stream.of(text.split(",", -1)).map(SqlFeedCursor::parse).toList();
    }

    static String textOf(Stream<SqlFeedCursor> all) {
        return all.map(SqlFeedCursor::toString).collect(Collectors.joining(","));
    }

    private static SqlFeedCursor parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches())
            throw new IllegalArgumentException("the cursor is not that of a SQL table's feed");
        return new SqlFeedCursor(
                Integer.parseInt(parts.group(1)),
                FeedCursor.parse(parts.group(4)),
                Optional.ofNullable(parts.group(2))
                        .map(time -> new HybridTime(Long.parseLong(time))),
                !parts.group(3).isEmpty());
    }

    SqlFeedCursor movedTo(FeedCursor later) {
        return new SqlFeedCursor(
                storageId,
                later,
                mergedUntil.map(time -> HybridTime.max(time, FeedSpans.earliest(later.spans()))),
                scansInserts);
    }

    SqlFeedCursor notAfter(HybridTime last) {
        return new SqlFeedCursor(
                storageId,
                rows.notAfter(last),
                mergedUntil.map(time -> HybridTime.min(time, last)),
                scansInserts);
    }

    SqlFeedCursor scanningInserts() {
        return new SqlFeedCursor(storageId, rows, mergedUntil, true);
    }

    /// No change that is still to come is earlier.
    HybridTime oldestTime() {
        if (mergedUntil.isPresent()) return mergedUntil.get();
        return rows.spans().stream()
                .map(FeedSpan::time)
                .min(Comparator.naturalOrder())
                .orElse(rows.startTime());
    }

    @Override
    public String toString() {
        return "sql"
                + storageId
                + mergedUntil.map(time -> "m" + time.value()).orElse("")
                + (scansInserts ? "c." : ".")
                + rows;
    }
}
