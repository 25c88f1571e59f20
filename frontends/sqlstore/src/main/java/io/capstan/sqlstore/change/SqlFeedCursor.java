package io.capstan.sqlstore.change;

import io.capstan.core.feed.FeedCursor;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The cursor of a table's rows, and their storage id. The keys of a directory table do not show
/// that id, and a feed must not continue silently in other storage.
record SqlFeedCursor(int storageId, FeedCursor rows) {
    private static final Pattern FORM = Pattern.compile("sql(\\d{1,9})\\.(.+)");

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
                Integer.parseInt(parts.group(1)), FeedCursor.parse(parts.group(2)));
    }

    /// No change that is still to come is earlier.
    HybridTime oldestTime() {
        return rows.spans().stream()
                .map(FeedSpan::time)
                .min(Comparator.naturalOrder())
                .orElse(rows.startTime());
    }

    @Override
    public String toString() {
        return "sql" + storageId + "." + rows;
    }
}
