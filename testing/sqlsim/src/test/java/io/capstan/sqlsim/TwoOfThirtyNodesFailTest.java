package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// One database of 2,000 shards on 30 nodes, of which two fail at once. They are chosen so that
/// some shard loses its majority, but not the catalog's or the system group.
@Tag("deep")
@ParameterizedClass
@MethodSource("seeds")
class TwoOfThirtyNodesFailTest extends LostShardCases {
    private static final List<String> TABLES =
            IntStream.range(0, 40).mapToObj(number -> "t" + number).toList();
    private static final int SHARDS_PER_TABLE = 50;

    private final Randomness random;

    TwoOfThirtyNodesFailTest(long seed) {
        super(seed);
        random = new Randomness(seed);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("capstan.seeds", 20));
    }

    @Override
    int places() {
        return 30;
    }

    @Test
    void everyShardWithAMajorityServesAndItsTableCanChange() {
        SqlConnection owner = connect(1);
        run(owner, "begin");
        for (String table : TABLES)
            run(
                    owner,
                    "create table %s (id int primary key, n int) with (shards = %d)"
                            .formatted(table, SHARDS_PER_TABLE));
        run(owner, "commit");
        List<Sample> samples = findSamples(owner, TABLES);
        List<NodeId> failed = random.pick(pairsOfLostShards(owner, samples));
        List<Sample> serving =
                samples.stream().filter(sample -> !sample.nodes().containsAll(failed)).toList();
        Set<String> whole = new TreeSet<>(TABLES);
        samples.stream()
                .filter(sample -> sample.nodes().containsAll(failed))
                .map(Sample::table)
                .forEach(whole::remove);
        SqlConnection app = connectBeside(failed, random);
        pass(20);

        switchOff(failed);

        writeEach(app, serving);
        String changed = random.pick(List.copyOf(whole));
        run(
                app,
                "alter table " + changed + " add note text",
                "create index on " + changed + " (n)",
                "create table later (id int)");
        assertThat(run(app, "select sum(n) from " + changed))
                .containsExactly((long) SHARDS_PER_TABLE);
    }

    /// Each table has a session of its own, since the time of so many busy shards is dear.
    private void writeEach(SqlConnection first, List<Sample> samples) {
        SqlProcess process = first.process();
        List<Sample> left = new ArrayList<>(samples);
        for (String table : TABLES)
            process.startThread(
                    0,
                    () -> {
                        var session = new SqlConnection(process, "capstan", 0, false, _ -> {});
                        for (Sample sample : samples)
                            if (sample.table().equals(table)
                                    && session.execute(sample.write()).count() == 1)
                                left.remove(sample);
                    },
                    () -> {});
        var _ =
                on(
                        process,
                        () -> {
                            while (!left.isEmpty()) process.sleep(20);
                            return true;
                        });
    }
}
