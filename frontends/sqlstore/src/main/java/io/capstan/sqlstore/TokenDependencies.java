package io.capstan.sqlstore;

import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.store.ReadLevel;
import java.time.Duration;
import java.util.List;

/// Makes the causal writes of a connection to a multi-primary table depend on its session token.
/// Other protocols order causes by time, which the token has waited for.
///
/// Such a write records what the node's session has seen. That takes nothing from a token but its
/// time, and only once a replica has proven that it has all writes until then. So even a forged
/// token adds only a dependency that is met.
record TokenDependencies(CapstanClient client, Keyspaces keyspaces) {
    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Query ANY_READ = Requests.get(Bytes.wrap(new byte[1]));

    void add(Table table, ReadLevel level) {
        TablePolicy policy = table.policy();
        List<Consistency> levels =
                level.choice() == null ? List.of(policy.consistency()) : level.choice().levels();
        if (policy.has(Trait.ONE_ORDER) || !levels.contains(Consistency.CAUSAL)) return;
        SessionToken carried = level.session().carried();
        SessionToken time =
                SessionToken.NONE.advance(
                        ShardId.NONE,
                        ReadPosition.atIndex(0, carried.latestTime()),
                        HybridTime.ZERO);
        SessionToken known = client.sessionToken();
        if (known.merge(carried).equals(known) || known.merge(time).equals(known)) return;
        keyspaces.requireThread();
        try {
            FinishedRequest proof =
                    StepWaiter.join(
                            table.sendWithToken(
                                    ANY_READ,
                                    ReadOptions.at(Consistency.CAUSAL).withDeadline(DEADLINE),
                                    time));
            if (proof.outcome() instanceof Outcome.Done done
                    && done.position().position() instanceof Position.CausalPast)
                client.addToSession(time);
        } catch (CapstanException failure) {
            if (levels.getLast().equals(Consistency.CAUSAL)) throw failure;
        }
    }
}
