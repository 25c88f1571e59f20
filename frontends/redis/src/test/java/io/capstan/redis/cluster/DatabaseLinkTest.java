package io.capstan.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.redis.SimulatedRedis;
import io.capstan.redis.command.Lookups;
import io.capstan.redis.program.AllCommands;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Event;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseLinkTest {
    private final SimulatedRedis redis = new SimulatedRedis(1);
    private final GatewayNode node = redis.cluster.gateways().node(1);
    private final DatabaseLink link =
            DatabaseLink.open(node, 0, AllCommands.table(), new Lookups());
    private int losses;

    @Test
    void aDeliveryThatDiesCountsAsALoss() {
        redis.connect(1).run("subscribe news");
        link.events()
                .add(
                        new DatabaseEvents.Listener() {
                            @Override
                            public boolean needsEvents() {
                                return true;
                            }

                            @Override
                            public void received(Event event) {
                                throw new OutOfMemoryError("planted");
                            }

                            @Override
                            public void eventsWereLost() {
                                losses++;
                            }
                        });
        link.events().follower().followAfter(0);
        redis.pass(500);
        losses = 0;
        redis.connect(1).send("publish news up");
        assertThatThrownBy(() -> redis.pass(500)).hasRootCauseMessage("planted");
        assertThat(losses).isOne();
    }

    @Test
    void aUsersCommandsShareAnEntryAndALimitCountsEach() {
        redis.connect(1).run("set k 1");
        assertThat(entriesOfTwentyWrites()).isOne();
        redis.set("limit/redis.0/", "50");
        assertThat(entriesOfTwentyWrites()).isEqualTo(4);
        long startMillis = node.loop().wallMillis();
        for (int i = 0; i < 9; i++) entriesOfTwentyWrites();
        assertThat(node.loop().wallMillis() - startMillis).isGreaterThan(2_500);
    }

    private long entriesOfTwentyWrites() {
        long before = applied();
        List<Bytes> words = List.of(Bytes.utf8("incr"), Bytes.utf8("k"));
        redis.cluster.await(
                Promise.all(
                        Collections.nCopies(20, new User("ann")),
                        user -> link.submitter().call(user, Database.Mode.COMMAND, words)));
        return applied() - before;
    }

    private long applied() {
        redis.pass(10);
        TableId table = link.table().entry().orElseThrow().id();
        return redis.cluster.world().node(1).host().status().replicas().stream()
                .filter(replica -> replica.descriptor().table().equals(table))
                .mapToLong(replica -> replica.status().applied())
                .sum();
    }
}
