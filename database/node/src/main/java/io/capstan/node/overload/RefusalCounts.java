package io.capstan.node.overload;

import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.node.catalog.Catalog;
import io.capstan.overload.admission.LaneKind;
import io.capstan.overload.admission.ShedReason;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the refusals of admission by their cause, and writes the text of each cause once.
final class RefusalCounts {
    /// A cause is reported for this many seconds after its last refusal.
    private static final int REPORTED_SECONDS = 5;

    record Cause(TableId table, LaneKind kind, ShedReason reason, @Nullable RateLimit limit) {}

    private static final class Count {
        final Refusal refusal;
        long thisSecond;
        long latestPerSecond;
        int quietSeconds;

        Count(Refusal refusal) {
            this.refusal = refusal;
        }
    }

    private final String node;
    private final Catalog catalog;
    private final Map<Cause, Count> recent = new LinkedHashMap<>();
    private final Map<ShedReason, Long> totals = new EnumMap<>(ShedReason.class);

    RefusalCounts(String node, Catalog catalog) {
        this.node = node;
        this.catalog = catalog;
    }

    Refusal count(Cause cause) {
        Count count = recent.get(cause);
        if (count == null) {
            count = new Count(refusal(cause));
            recent.put(cause, count);
        }
        count.thisSecond++;
        totals.merge(cause.reason, 1L, Long::sum);
        return count.refusal;
    }

    void secondEnded() {
        if (recent.isEmpty()) return;
        for (Count each : recent.values()) {
            each.quietSeconds = each.thisSecond == 0 ? each.quietSeconds + 1 : 0;
            if (each.thisSecond > 0) each.latestPerSecond = each.thisSecond;
            each.thisSecond = 0;
        }
        recent.values().removeIf(each -> each.quietSeconds >= REPORTED_SECONDS);
    }

    List<OverloadStatus.Refusals> recent() {
        return recent.entrySet().stream()
                .map(each -> report(each.getKey(), each.getValue()))
                .toList();
    }

    Map<ShedReason, Long> totals() {
        return new EnumMap<>(totals);
    }

    String nameOf(TableId table) {
        return catalog.table(table).map(TableEntry::name).orElseGet(table::toString);
    }

    private OverloadStatus.Refusals report(Cause cause, Count count) {
        return new OverloadStatus.Refusals(
                nameOf(cause.table),
                cause.kind,
                cause.reason,
                cause.limit == null ? "" : cause.limit.subject(),
                Math.max(count.latestPerSecond, count.thisSecond));
    }

    private Refusal refusal(Cause cause) {
        if (cause.limit != null)
            return new Refusal(
                    ErrorCode.RATE_LIMITED,
                    cause.limit.subject()
                            + " is limited to "
                            + cause.limit.perSecond()
                            + " requests per second on each node; send fewer");
        String why =
                switch (cause.reason) {
                    case WAITING_TIME, RATE_LIMIT -> "gets more requests than it can serve";
                    case DEADLINE -> "could not begin the request before its deadline";
                    case MEMORY -> "has no memory for more waiting requests";
                };
        return new Refusal(
                ErrorCode.OVERLOADED,
                node + " " + why + " for table '" + nameOf(cause.table) + "'; send fewer");
    }
}
