package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.sim.level.GuaranteesPage;
import io.capstan.sim.level.LevelSeparation;
import io.capstan.sim.level.LevelSeparations;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The consistency levels are distinct.
class LevelSeparationTest {
    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    Consistency.CAUSAL,
                    new Consistency.Bounded(Duration.ofSeconds(5)),
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    /// Those of one protocol with a leader and one without; `capstan sim levels` plays all.
    private static List<LevelSeparation> separations() {
        return LevelSeparations.of(
                List.of(SimulatedProtocol.named("raft"), SimulatedProtocol.named("quorum")));
    }

    @TestFactory
    Stream<DynamicTest> eachHistoryIsAllowedByOneLevelAndForbiddenByTheNext() {
        return separations().stream()
                .map(contrast ->
                        DynamicTest.dynamicTest(
                                contrast.toString(),
                                () -> {
                                    LevelSeparation.PlayedHistory played = contrast.play();
                                    assertThat(played.isSeparated())
                                            .as(String.join("\n", played.lines()))
                                            .isTrue();
                                }));
    }

    @TestFactory
    Stream<DynamicTest> aForbiddenHistoryDoesNotHappenAtTheStrongerLevel() {
        return separations().stream()
                .map(contrast ->
                        DynamicTest.dynamicTest(
                                contrast.toString(),
                                () -> assertThat(contrast.isPreventedAbove()).isTrue()));
    }

    @Test
    void everyLevelIsSeparatedFromTheNextStrongerOnes() {
        for (String table :
                separations().stream().map(LevelSeparation::table).distinct().toList()) {
            if (table.contains("R=2")) continue;
            for (Consistency level : LEVELS)
                for (Consistency above : LEVELS)
                    if (isNext(above, level)) assertThat(has(table, level, above)).isTrue();
        }
    }

    private static boolean isNext(Consistency above, Consistency level) {
        return isAbove(above, level)
                && LEVELS.stream().noneMatch(l -> isAbove(above, l) && isAbove(l, level));
    }

    private static boolean isAbove(Consistency above, Consistency level) {
        return above.isAtLeast(level) && !level.isAtLeast(above);
    }

    private static boolean has(String table, Consistency level, Consistency above) {
        return separations().stream()
                .anyMatch(each ->
                        each.table().equals(table)
                                && each.allowedBy().getClass() == level.getClass()
                                && each.forbiddenBy().getClass() == above.getClass());
    }

    /// After an intended change, `./capstan sim levels --rewrite docs/use/guarantees.md` updates
    /// the page.
    @Test
    void theGuaranteesPageIsUpToDate() throws IOException {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(at.resolve("testing/scenarios")))
            at = Objects.requireNonNull(at.getParent());
        String page = Files.readString(at.resolve("docs/use/guarantees.md"));
        assertThat(page).isEqualTo(GuaranteesPage.regenerate(page));
    }
}
