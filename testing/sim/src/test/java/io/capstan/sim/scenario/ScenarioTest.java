package io.capstan.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.recording.scenario.Scenario;
import org.junit.jupiter.api.Test;

class ScenarioTest {
    @Test
    void aWrongTranscriptIsReported() {
        Scenario played =
                ScenarioInterpreter.play(
                        "cluster 3\nput k v\nget k\n----\n3 nodes, table kv on n9\nok\nw\n");
        assertThat(played.matchesTranscript()).isFalse();
        assertThat(played.differences()).contains("7 - w", "7 + v");
    }

    @Test
    void aRecordedTranscriptPlaysBackUnchanged() {
        String once =
                ScenarioInterpreter.play("# A comment.\ncluster 3\n\nput k v\n----\n").actual();
        assertThat(ScenarioInterpreter.play(once).matchesTranscript()).isTrue();
        assertThat(once).startsWith("# A comment.\ncluster 3\nput k v\n----\n3 nodes");
    }

    @Test
    void anInvalidCommandExplainsItself() {
        assertThat(ScenarioInterpreter.play("get k\njump n1\n----\n").actual())
                .contains("error: there is no cluster yet", "error: unknown command 'jump'");
    }

    @Test
    void commandsWithoutASeparatorAreRefused() {
        assertThatThrownBy(() -> ScenarioInterpreter.play("cluster 3\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("----");
    }
}
