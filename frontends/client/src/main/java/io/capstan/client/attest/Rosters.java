package io.capstan.client.attest;

import io.capstan.core.attest.Roster;
import io.capstan.core.attest.Statement;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a session knows about one table whose replicas may lie: its voters and their keys.
///
/// A single contact could name keys of its own. So the session asks all its contacts, and believes
/// what [#witnesses] of them say alike. With 2f+1 contacts or more that is f+1, of which one is
/// honest; with fewer it is half of them, so that one that is down does not stop the session.
public final class Rosters {
    /// After an answer without proof, the contacts are asked again at most this often.
    private static final long DOUBT_NANOS = 200_000_000L;

    /// Otherwise this often, so that a replica that was replaced does not count for ever.
    private static final long REFRESH_NANOS = 30_000_000_000L;

    private final int contacts;
    private final Map<NodeId, Roster> claims = new TreeMap<>();
    private final Map<ShardId, ShardDescriptor> shards = new TreeMap<>();
    private int replicas;
    private Roster believed;
    private OptionalLong askedNanos = OptionalLong.empty();

    public Rosters(TableId table, int replicas, int contacts) {
        this.replicas = replicas;
        this.contacts = contacts;
        believed = Roster.question(table);
    }

    /// How many contacts must say the same where no replica vouches for it.
    public int witnesses() {
        return Math.min(Statement.quorum(replicas), (contacts + 1) / 2);
    }

    /// Without shards until the contacts have agreed on one.
    public Roster believed() {
        return believed;
    }

    @Nullable ShardDescriptor shard(ShardId id) {
        return shards.get(id);
    }

    /// Returns whether another roster is believed now.
    public boolean claimed(NodeId contact, Roster roster) {
        claims.put(contact, roster);
        if (Collections.frequency(claims.values(), roster) < witnesses()
                || roster.epochs() < believed.epochs()
                || roster.equals(believed)) return false;
        believed = roster;
        shards.clear();
        for (ShardDescriptor shard : roster.shards()) shards.put(shard.shard(), shard);
        // The table may have been altered to tolerate more liars.
        replicas =
                roster.shards().stream()
                        .mapToInt(shard -> Statement.voters(shard).size())
                        .max()
                        .orElse(replicas);
        return true;
    }

    /// Whether the contacts should be asked now, after an answer; then the pause begins anew.
    public boolean isQuestionDue(long nowNanos, boolean isUnproven) {
        if (askedNanos.isEmpty()) askedNanos = OptionalLong.of(nowNanos - DOUBT_NANOS);
        long pause = isUnproven ? DOUBT_NANOS : REFRESH_NANOS;
        boolean isDue = nowNanos - askedNanos.getAsLong() >= pause;
        if (isDue) askedNanos = OptionalLong.of(nowNanos);
        return isDue;
    }

    /// For the message of a request that ends without a proven answer.
    public String whyUnproven() {
        return shards.isEmpty()
                ? "the answer could not be checked, because "
                        + witnesses()
                        + " of the client's "
                        + contacts
                        + " addresses must name the replicas' keys; check that they are reachable"
                : "the answer was not authenticated by "
                        + Statement.quorum(replicas)
                        + " replicas; see capstan status";
    }
}
