package io.capstan.node.feed;

import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.LostHistory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Where the history of a table begins for its feeds. An online copy takes over the rows, but not
/// their earlier changes. A recovery may lose changes that readers already have.
record HistoryStart(Catalog catalog, TableId table) {
    private HybridTime time() {
        return HybridTime.max(copiedAt(), recoveredAt());
    }

    /// Why a reader cannot continue from these spans; empty if it can.
    Optional<NodeOutcome> refusal(List<FeedSpan> spans, HybridTime now) {
        // This node's catalog or clock is behind, and a feed that started here would be refused
        // later.
        if (catalog.copies().into(table).filter(TableCopy::isRunning).isPresent()
                || time().isAfter(now))
            return Optional.of(
                    new Refusal(
                            ErrorCode.SHARD_MOVED,
                            "table " + name() + " was just copied or recovered; retry"));
        for (FeedSpan span : spans)
            if (span.time().isAfter(HybridTime.ZERO) && time().isAfter(span.time()))
                return Optional.of(tooEarly());
        return Optional.empty();
    }

    private NodeOutcome tooEarly() {
        return new Refusal(
                ErrorCode.FEED_BEHIND,
                "the history of table "
                        + name()
                        + " begins at "
                        + Instant.ofEpochMilli(time().millis() + 1)
                        + (time().equals(copiedAt())
                                ? ", when a copy with another policy replaced it"
                                : ", when the cluster was recovered")
                        + "; start a new feed with a first scan");
    }

    private String name() {
        return catalog.table(table).map(TableEntry::name).orElse("?");
    }

    private HybridTime copiedAt() {
        return catalog.copies().into(table).map(TableCopy::completeAt).orElse(HybridTime.ZERO);
    }

    private HybridTime recoveredAt() {
        return new LostHistory(catalog).recoveredAt();
    }
}
