package io.capstan.transaction.coordinator;

import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.kernel.time.CurrentTime;

/// Chooses the time for which a transaction's read asks its shards.
public final class ReadTimes {
    private ReadTimes() {}

    /// The moment before `now` is as late as all that the node has seen. A leader on this node has
    /// the same `now`, and its lease covers only the past: for that time itself it would have to
    /// replicate an entry.
    public static ReadTime choose(
            TransactionQuery.Read read,
            SessionToken token,
            CurrentTime now,
            int shards,
            boolean hasFreshSnapshots) {
        ReadTime asked = read.time();
        if (asked.isExact()) return asked;
        boolean checksFreshness = hasFreshSnapshots && asked.checksFreshness();
        if (asked.choice() == ReadTime.Choice.UNCERTAIN && read.lock().isEmpty())
            return checksFreshness ? asked : ReadTime.exactly(asked.time());
        HybridTime least =
                HybridTime.max(asked.time(), HybridTime.max(now.hybrid().previous(), token.seen()));
        if (asked.choice() == ReadTime.Choice.LATEST_POSSIBLE)
            least = HybridTime.max(least, HybridTime.ofMillis(now.wall().latestMillis()));
        if (shards == 1 || read.lock().isPresent())
            return new ReadTime(
                    checksFreshness ? ReadTime.Choice.FRESH : ReadTime.Choice.NEWEST, least);
        return new ReadTime(
                checksFreshness ? ReadTime.Choice.UNCERTAIN : ReadTime.Choice.EXACT, least);
    }
}
