package io.capstan.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a node is told whose program does not support the cluster's version.
class JoinRefusalTest {
    private static final InitialCluster FOUNDING =
            new InitialCluster(
                    new ClusterId(7),
                    List.of(
                            new NodeEntry(new NodeId(1), "n1", "h1:1"),
                            new NodeEntry(new NodeId(2), "n2", "h2:1")));
    private static final BootstrapProposal ASKER =
            new BootstrapProposal(new NodeId(9), "n9", "h9:1", List.of("h1:1", "h2:1"));

    @Test
    void whoSupportsTheVersionIsWelcome() {
        assertThat(JoinRefusal.to(ASKER, 0, 0, 1, FOUNDING)).isEmpty();
        assertThat(JoinRefusal.to(ASKER, 2, 1, 2, FOUNDING)).isEmpty();
    }

    @Test
    void aProgramThatStatesItsVersionsIsToldWhy() {
        assertThat(JoinRefusal.to(ASKER, 2, 1, 3, FOUNDING).orElseThrow().toString())
                .contains("the cluster is at version 3")
                .contains("versions 1 to 2");
    }

    /// These words are made by the program that is too old: it must come to them by itself.
    @Test
    void theFirstProgramEndsWithTheReason() {
        BootstrapMessage answer = JoinRefusal.to(ASKER, 0, 0, 2, FOUNDING).orElseThrow();
        assertThat(BootstrapConflict.of(ASKER, "h1:1", (BootstrapMessage.InCluster) answer))
                .hasValueSatisfying(why ->
                        assertThat(why).contains("supports cluster version 2").contains("too old"));
    }
}
