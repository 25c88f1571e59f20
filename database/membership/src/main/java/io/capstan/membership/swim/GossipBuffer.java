package io.capstan.membership.swim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// A buffer of updates to send to other members. Each update is sent a limited number of times, the
/// least often sent first.
///
/// A member that misses an update finds out by its own probes. The buffer keeps one update per
/// member, but for a suspicion one per accuser, because each of them shortens it.
///
/// SWIM, section 4.1 (infection-style dissemination).
final class GossipBuffer {
    /// The most updates in one message; the others wait for the next.
    static final int MAX_PER_MESSAGE = 8;

    /// An update is sent this many times, multiplied by the decimal logarithm of the number of
    /// members.
    private static final int SENDS_PER_UPDATE = 4;

    private static final class QueuedUpdate {
        final MemberUpdate update;
        int sent;

        QueuedUpdate(MemberUpdate claim) {
            this.update = claim;
        }
    }

    private static final Comparator<QueuedUpdate> LEAST_SENT_FIRST =
            Comparator.comparingInt(each -> each.sent);

    private final List<QueuedUpdate> queue = new ArrayList<>();

    void add(MemberUpdate claim) {
        queue.removeIf(
                known -> known.update.node().equals(claim.node()) && !claim.confirms(known.update));
        queue.add(new QueuedUpdate(claim));
    }

    void removeIf(Predicate<MemberUpdate> gone) {
        queue.removeIf(known -> gone.test(known.update));
    }

    /// Adds updates to `news` until it is full.
    void addTo(List<MemberUpdate> news, int members) {
        if (queue.isEmpty()) return;
        int tellings = SENDS_PER_UPDATE * (int) Math.ceil(StrictMath.log10(members + 1.0));
        queue.sort(LEAST_SENT_FIRST);
        for (QueuedUpdate queuedUpdate : queue) {
            if (news.size() == MAX_PER_MESSAGE) break;
            if (news.contains(queuedUpdate.update)) continue;
            news.add(queuedUpdate.update);
            queuedUpdate.sent++;
        }
        queue.removeIf(queuedUpdate -> queuedUpdate.sent >= tellings);
    }

    int size() {
        return queue.size();
    }
}
