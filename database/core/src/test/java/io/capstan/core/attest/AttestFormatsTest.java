package io.capstan.core.attest;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.Digests;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Nodes and clients of different releases must agree on these bytes.
class AttestFormatsTest {
    private static final RequestId ID = new RequestId(new ClientId(1), 2);
    private static final NodeId NODE = new NodeId(3);
    private static final Bytes KEY = Bytes.utf8("k".repeat(32));
    private static final NodeOutcome REFUSED = new Refusal(ErrorCode.OVERLOADED, "");

    @Test
    void aStatementKeepsItsBytes() {
        Request request =
                new Request(
                        new RequestTag(ID, 1, HybridTime.ZERO),
                        NODE,
                        new TableId(4),
                        ShardId.NONE,
                        0,
                        Consistency.EVENTUAL,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        new Query.Get(List.of(KEY)));
        assertThat(Digests.sha256(Statement.of(request, REFUSED).bytes()).hex())
                .isEqualTo("b8536acfd3886c1a5a08f55f1063832af6b97cd930583567784ff514f12cb7b9");
    }
}
