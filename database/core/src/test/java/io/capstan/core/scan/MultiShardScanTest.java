package io.capstan.core.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class MultiShardScanTest {
    private static final int SHARDS = 150;

    private static ShardDescriptor shard(int number) {
        Bytes until = number + 1 == SHARDS ? Bytes.EMPTY : Bytes.ofLong(number + 1);
        return new ShardDescriptor(
                new ShardId(number + 10),
                new TableId(7),
                Partitioning.RANGE,
                new KeyRange(number == 0 ? Bytes.EMPTY : Bytes.ofLong(number), until),
                1,
                List.of(),
                Configuration.ofVoters(List.<ReplicaId>of()));
    }

    /// One answer of a scan that begins at this shard; every shard has one row.
    private static Outcome.Done page(int from, Function<ShardId, Position> positionOf) {
        MultiShardScan scan =
                new MultiShardScan(
                        new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY));
        for (int number = from; ; number++) {
            ShardDescriptor here = shard(number);
            Row row = new Row(Bytes.ofLong(number), Bytes.EMPTY, HybridTime.ofMillis(1));
            Outcome.Done done =
                    new Outcome.Done(
                            new Result.Rows(List.of(row), Bytes.EMPTY),
                            here.shard(),
                            new ReadPosition(
                                    positionOf.apply(here.shard()), HybridTime.ofMillis(1)),
                            HybridTime.ofMillis(1));
            Optional<NodeOutcome> whole = scan.addPage(done, (Result.Rows) done.result(), here);
            if (whole.isPresent()) return (Outcome.Done) whole.get();
        }
    }

    @Test
    void oneCausalPastNamesAnyNumberOfShards() {
        Outcome.Done page = page(0, MultiShardScanTest::oneWrite);
        assertThat(((Result.Rows) page.result()).earlierPositions()).isEmpty();
        assertThat(((Position.CausalPast) page.position().position()).seen().size())
                .isEqualTo(SHARDS);
    }

    private static Position oneWrite(ShardId shard) {
        LatestWrites write = LatestWrites.of(shard, new ReplicaId(1), HybridTime.ofMillis(1));
        return new Position.CausalPast(write, LatestWrites.NONE);
    }

    /// What a session does not know of a shard it cannot ask for in its next read there.
    @Test
    void everyShardThatAnAnswerComesFromIsNamedInIt() {
        List<ShardId> named = new ArrayList<>();
        int from = 0;
        while (from < SHARDS) {
            Outcome.Done page = page(from, shard -> new Position.LogIndex(1));
            Result.Rows rows = (Result.Rows) page.result();
            assertThat(rows.earlierPositions()).hasSizeLessThan(SessionToken.MAX_POSITIONS);
            named.addAll(rows.earlierPositions().keySet());
            named.add(page.shard());
            from += rows.rows().size();
            assertThat(rows.continuation().isEmpty()).isEqualTo(from == SHARDS);
        }
        assertThat(named).hasSize(SHARDS).doesNotHaveDuplicates();
    }
}
