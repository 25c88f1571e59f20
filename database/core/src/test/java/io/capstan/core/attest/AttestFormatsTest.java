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
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Nodes and clients of different releases must agree on these bytes.
class AttestFormatsTest {
    private static final RequestId ID = new RequestId(new ClientId(1), 2);
    private static final NodeId NODE = new NodeId(3);
    private static final Bytes KEY = Bytes.utf8("k".repeat(32));
    private static final String KEY_HEX = "6b".repeat(32);
    private static final Bytes MAC = Bytes.utf8("mac");
    private static final Outcome REFUSED = new Outcome.Refused(ErrorCode.OVERLOADED, "");

    private static <T> void check(
            T value, Envelope envelope, Function<Bytes, T> decoder, String hex) {
        assertThat(envelope.body().hex().replace(KEY_HEX, "KEY")).isEqualTo(hex);
        assertThat(decoder.apply(envelope.body())).isEqualTo(value);
    }

    @Test
    void aSessionKeyKeepsItsBytes() {
        SessionKey key = new SessionKey(ID.client(), NODE, KEY);
        check(key, key.toEnvelope(), SessionKey::decode, "00000000000000010000000000000003KEY");
    }

    @Test
    void anAnswerKeepsItsBytes() {
        VoterAnswer answer = new VoterAnswer(ID, KEY, REFUSED, MAC, NODE, MAC);
        check(
                answer,
                answer.toEnvelope(),
                VoterAnswer::decode,
                "000000000000000102KEY036d61630000000000000003036d616302cf0800");
    }

    @Test
    void anAttestationKeepsItsBytes() {
        Attestation attestation = new Attestation(ID, NODE, MAC);
        check(
                attestation,
                attestation.toEnvelope(),
                Attestation::decode,
                "0000000000000001020000000000000003036d6163");
    }

    @Test
    void aRosterKeepsItsBytes() {
        Roster roster = Roster.question(new TableId(4));
        roster.agreementKeys().put(NODE, KEY);
        check(
                roster,
                roster.toEnvelope(),
                Roster::decode,
                "000000000000000400010000000000000003KEY");
    }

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
