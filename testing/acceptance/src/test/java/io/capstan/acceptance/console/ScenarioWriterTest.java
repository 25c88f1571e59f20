package io.capstan.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.console.fault.LinkSetting;
import io.capstan.console.lab.FaultTimeline.Phase;
import io.capstan.console.lab.ScenarioWriter;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.TranscriptStep;
import io.capstan.server.RestartableNode.State;
import io.capstan.server.local.LocalCluster;
import io.capstan.sim.scenario.ScenarioInterpreter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Saved scenarios in the simulator. `FaultLabIT` replays them on real nodes.
class ScenarioWriterTest {
    private static final List<LinkSetting> ISOLATED =
            List.of(new LinkSetting("a", "b", true, 0), new LinkSetting("a", "c", true, 0));

    private static String scenario(String options, Phase... phases) {
        TableEntry table =
                new TableEntry(
                        new TableId(2),
                        "t",
                        new CommandArguments(options).policy(Protocols.REGISTRY, 3));
        return new ScenarioWriter(table, List.of("a", "b", "c"), List.of(phases), 8_000).text();
    }

    private static final String AVAILABLE =
            "replication=quorum read_quorum=one write_quorum=one conflict=lww";

    @Test
    @Tag("slow")
    void everyKindOfFaultReplaysOnBothKindsOfTable() {
        for (String options : List.of("replication=raft", AVAILABLE)) {
            String text =
                    scenario(
                            options,
                            new Phase(0, Map.of(), ISOLATED),
                            new Phase(2_000, Map.of("b", State.PAUSED), ISOLATED),
                            new Phase(
                                    3_000,
                                    Map.of("b", State.PAUSED),
                                    List.of(new LinkSetting("a", "c", false, 150))),
                            new Phase(
                                    5_000,
                                    Map.of(
                                            "a",
                                            State.STOPPED,
                                            "b",
                                            State.STOPPED,
                                            "c",
                                            State.STOPPED),
                                    List.of()));
            assertThat(text)
                    .containsSubsequence(
                            "partition {n1} | {n3}",
                            "pause n2 3000ms",
                            "heal",
                            "slow n1 n3 150ms",
                            "crash n2",
                            "restart n2");
            assertThat(ScenarioInterpreter.play(text).differences()).isEmpty();
        }
    }

    @Test
    void theFirstStepExpectsWhatTheSimulatorPrintsForEveryNumberOfNodes() {
        TableEntry table =
                new TableEntry(
                        new TableId(2),
                        "t",
                        new CommandArguments("").policy(Protocols.REGISTRY, 1));
        List<Phase> healthy = List.of(new Phase(0, Map.of(), List.of()));
        for (int count = 1; count <= LocalCluster.Plan.MAX_NODES; count++) {
            List<String> nodes = IntStream.range(0, count).mapToObj(n -> "node" + n).toList();
            String text = new ScenarioWriter(table, nodes, healthy, 1).text();
            String first = TranscriptStep.print(TranscriptStep.parse(text).subList(0, 1));
            assertThat(ScenarioInterpreter.play(first).differences()).isEmpty();
        }
    }

    @Test
    void aTableThatCannotBeOnEachNodeKeepsItsReplicas() {
        TableEntry table =
                new TableEntry(
                        new TableId(2),
                        "t",
                        new CommandArguments("replication=pbft").policy(Protocols.REGISTRY, 5));
        List<Phase> healthy = List.of(new Phase(0, Map.of(), List.of()));
        assertThat(new ScenarioWriter(table, List.of("a", "b", "c", "d", "e"), healthy, 1).text())
                .contains("cluster 5 ", "replicas=4")
                .doesNotContain("capstan verify");
    }

    @Test
    void theReplayedFaultsCauseTheStaleReads() {
        assertThat(judgedWithABound(List.of())).contains("\nholds");
        assertThat(judgedWithABound(ISOLATED)).contains("violated");
        assertThat(
                        judgedWithABound(
                                List.of(
                                        new LinkSetting("a", "b", false, 2_000),
                                        new LinkSetting("a", "c", false, 2_000))))
                .contains("violated");
    }

    private static String judgedWithABound(List<LinkSetting> links) {
        return ScenarioInterpreter.play(
                        scenario(AVAILABLE, new Phase(0, Map.of(), links))
                                .replace("judge eventual", "judge bounded(1s)"))
                .actual();
    }
}
