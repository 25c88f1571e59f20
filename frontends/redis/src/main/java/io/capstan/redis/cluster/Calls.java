package io.capstan.redis.cluster;

import io.capstan.client.Promise;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.redis.program.Batch;
import io.capstan.redis.store.Limits;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import java.util.ArrayDeque;

/// Sends batches to a database's shard. Long ones take turns, since each may fill much of a heap.
final class Calls {
    /// Further ones wait, at most one for each connection.
    private static final int MAX_LONG_CALLS = 2;

    private final GatewayNode node;
    private final DatabaseTable table;
    private final ArrayDeque<Promise<Promise.Nothing>> turns = new ArrayDeque<>(0);
    private int longCalls;

    Calls(GatewayNode node, DatabaseTable table) {
        this.node = node;
        this.table = table;
    }

    Promise<Outcome.Done> send(TableId id, User user, Batch batch) {
        Limits limits = batch.limits();
        if (limits == null || !limits.isLong())
            return node.cluster(user)
                    .submit(id, DatabaseTable.levelOf(batch), DatabaseTable.operationOf(batch));
        Promise<Promise.Nothing> turn = new Promise<>();
        turns.add(turn);
        node.loop().execute(this::startNext);
        return turn.then(_ -> new LongCall(node, table, id, user, batch).run())
                .always(() -> {
                    longCalls--;
                    node.loop().execute(this::startNext);
                });
    }

    private void startNext() {
        if (longCalls == MAX_LONG_CALLS || turns.isEmpty()) return;
        longCalls++;
        turns.remove().complete(Promise.Nothing.NOTHING);
    }
}
