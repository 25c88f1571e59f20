package io.capstan.client.attest;

import io.capstan.core.attest.Roster;
import io.capstan.core.attest.Statement;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// What a session knows about one table whose replicas may lie: its voters and their keys.
///
/// A single contact could name keys of its own. So the session asks all its contacts, and believes
/// what [#witnesses] of them say alike. With 2f+1 contacts or more that is f+1, of which one is
/// honest; with fewer it is half of them, so that one that is down does not stop the session.
public final class Rosters {
    /// Contacts are asked again at most this often.
    private static final long ASK_AGAIN_NANOS = 200_000_000L;

    private final int witnesses;
    private final Map<NodeId, Roster> claims = new TreeMap<>();
    private Roster believed;
    private long nextQuestionNanos = Long.MIN_VALUE;

    public Rosters(TableId table, int replicas, int contacts) {
        witnesses = Math.min(Statement.quorum(replicas), (contacts + 1) / 2);
        believed = Roster.question(table);
    }

    /// How many contacts must say the same where no replica vouches for it.
    public int witnesses() {
        return witnesses;
    }

    /// Without shards until the contacts have agreed on one.
    public Roster believed() {
        return believed;
    }

    /// Returns whether another roster is believed now.
    public boolean claimed(NodeId contact, Roster roster) {
        claims.put(contact, roster);
        if (Collections.frequency(claims.values(), roster) < witnesses
                || roster.epochs() < believed.epochs()
                || roster.equals(believed)) return false;
        believed = roster;
        return true;
    }

    /// Whether the contacts may be asked now; then the pause begins anew.
    public boolean mayAsk(long nowNanos) {
        if (nowNanos < nextQuestionNanos) return false;
        nextQuestionNanos = nowNanos + ASK_AGAIN_NANOS;
        return true;
    }
}
