package io.capstan.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.locality.JournalName;
import io.capstan.core.shard.KeyRange;
import io.capstan.node.recovery.PlanSummary;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlanTextTest {
    @Test
    void aLostJournalIsNoTableToRestore() {
        var journal =
                new PlanSummary.Table(
                        new JournalName("shop", 2).table(),
                        false,
                        3,
                        new TreeMap<>(),
                        "raft",
                        1,
                        0,
                        Optional.empty(),
                        List.of(KeyRange.ALL),
                        List.of());
        var text =
                new PlanText(
                        new PlanSummary(
                                "1", List.of("n1"), List.of("n3"), false, List.of(journal), 0, 0));

        assertThat(String.join(" ", text.losses()))
                .contains("TENTATIVE COMMITS")
                .doesNotContain("ALL ROWS");
        assertThat(String.join(" ", text.nextSteps(1)))
                .contains("capstan_remove_side")
                .doesNotContain("table alter");
    }
}
