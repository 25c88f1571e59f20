package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two of seven nodes fail, and some shards of a hashed table with them. The others go on.
@Tag("slow")
class LostHashedShardTest extends LostShardCases {
    private SqlConnection owner;
    private List<Sample> samples;

    LostHashedShardTest() {
        super(1);
    }

    @Override
    int places() {
        return 7;
    }

    @BeforeEach
    void createTable() {
        owner = connect(1);
        run(owner, "create table h (id int primary key, n int) with (shards = 12)");
        pass(15);
        samples = findSamples(owner, List.of("h"));
    }

    @Test
    void aFirstWriteDoesNotNeedTheShardWithTheVersion() {
        List<Sample> withVersion = samples.stream().filter(Sample::hasVersion).toList();
        List<NodeId> failed = pairsOf(withVersion).findFirst().orElseThrow();

        switchOff(failed);

        writeToAllWithoutBoth(failed);
    }

    @Test
    void copiesThatCannotAllBeWrittenHoldNoWriteUp() {
        List<NodeId> ofVersion =
                samples.stream().filter(Sample::hasVersion).findAny().orElseThrow().nodes();
        List<NodeId> failed =
                pairsOf(samples)
                        .filter(two -> !ofVersion.containsAll(two))
                        .findFirst()
                        .orElseThrow();
        run(owner, "alter table h add note text");

        switchOff(failed);
        pass(8);

        writeToAllWithoutBoth(failed);
    }

    private Stream<List<NodeId>> pairsOf(List<Sample> toLose) {
        return pairsOfLostShards(owner, toLose).stream()
                .filter(two -> !two.contains(world.node(1).id()));
    }

    private void writeToAllWithoutBoth(List<NodeId> failed) {
        run(owner, "set statement_timeout = '8s'");
        for (Sample sample : samples)
            if (!sample.nodes().containsAll(failed))
                assertThat(on(owner.process(), () -> owner.execute(sample.write())).count())
                        .isOne();
    }
}
