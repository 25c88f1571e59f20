package io.capstan.node.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.identity.InitialCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeNameRewriterTest {
    private static final NodeId DRAWN = new NodeId(0x2c52_cafb_88a7_8423L);

    @Test
    void nodeIdsInMessagesAreReplacedByNames() {
        Catalog catalog = new Catalog();
        NodeEntry node = new NodeEntry(DRAWN, "berlin-1", "a");
        catalog.replaceAll(
                BootstrapRows.of(new InitialCluster(new ClusterId(1), List.of(node))), 1);

        assertThat(
                        NodeNameRewriter.rewrite(
                                new Refusal(ErrorCode.NO_QUORUM, "alive " + DRAWN), catalog))
                .isEqualTo(new Refusal(ErrorCode.NO_QUORUM, "alive berlin-1"));
        assertThat(NodeNameRewriter.rewrite(new Outcome.Unknown("asked [" + DRAWN + "]"), catalog))
                .isEqualTo(new Outcome.Unknown("asked [berlin-1]"));
    }
}
