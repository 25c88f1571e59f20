package io.capstan.verify.judge;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// What the client of one node knows of its transfers. It alone writes its accounts, and each
/// transfer takes 1 from each of them, so every account tells how many transfers have taken effect.
///
/// Invariant: unless there is a [#violation], all accounts have always agreed on a number between
/// the acknowledged transfers and those whose commit was sent.
public final class TransferHistory {
    private final NavigableSet<Long> commitNanos = new TreeSet<>();
    private List<Long> lastCounts = List.of();
    private long atLeast;
    private long atMost;
    private Optional<String> violation = Optional.empty();

    /// `counts`: the earlier transfers that each account showed to a new one. A loss is judged at
    /// once, because that transfer may fill the gap.
    public void observed(List<Long> counts) {
        lastCounts = counts;
        long fewest = Collections.min(counts);
        if (fewest < atLeast)
            violate(atLeast + " transfers were committed, but only " + fewest + " are left");
    }

    private void violate(String story) {
        if (violation.isEmpty()) violation = Optional.of(story);
    }

    /// Only the commit proves that the transfer kept its locks, and so saw one state of all
    /// accounts.
    public void acknowledged(long nanos) {
        long count = Collections.max(lastCounts);
        if (Collections.min(lastCounts) < count)
            violate("the shards hold different numbers of transfers: " + lastCounts);
        if (count > atMost)
            violate(count + " transfers took effect, but at most " + atMost + " were committed");
        atLeast = count + 1;
        atMost = count + 1;
        commitNanos.add(nanos);
    }

    public void outcomeUnknown() {
        atMost++;
    }

    public Optional<String> violation() {
        return violation;
    }

    public int commitsAfter(long nanos) {
        return commitNanos.tailSet(nanos, false).size();
    }

    /// The longest part of this time in which no transfer was acknowledged.
    public Duration longestGap(long fromNanos, long untilNanos) {
        long longest = 0;
        long last = fromNanos;
        for (long commit : commitNanos.subSet(fromNanos, untilNanos)) {
            longest = Math.max(longest, commit - last);
            last = commit;
        }
        return Duration.ofNanos(Math.max(longest, untilNanos - last));
    }
}
