package io.capstan.sim.byzantine;

import static io.capstan.sim.byzantine.FourVoters.NODES;
import static io.capstan.sim.byzantine.FourVoters.answer;
import static io.capstan.sim.byzantine.FourVoters.outcomeEnvelope;
import static io.capstan.sim.byzantine.FourVoters.truth;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.Requests;
import io.capstan.client.attest.Rosters;
import io.capstan.core.Bytes;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.AttestationCodec;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.attest.Statement;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.Envelope;
import io.capstan.node.keys.Accusation;
import io.capstan.node.message.MessageSender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Tests client, router and voters together, with lies at each place.
class AttestedAnswersTest {
    private static final Query GET = Requests.get(Bytes.utf8("a"));
    private static final Query SCAN = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 10, Bytes.EMPTY);
    private static final Command PUT = Requests.put(Bytes.utf8("a"), Bytes.utf8("v"));
    private static final NodeId LIAR = NODES.getFirst();

    private final FourVoters cluster = new FourVoters();

    private List<String> read(Consistency level, Query query) {
        NodeOutcome outcome = cluster.run(level, query);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        List<Row> rows = ((Result.Rows) ((Outcome.Done) outcome).result()).rows();
        return rows.stream().map(row -> row.key() + "=" + row.value()).toList();
    }

    private List<String> read(Query query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    private void liars(List<NodeId> liars) {
        cluster.replicas =
                (node, request) ->
                        Optional.of(
                                liars.contains(node)
                                        ? answer(request, "false", 5)
                                        : truth(request));
    }

    private List<NodeId> accused() {
        return cluster.nodes.values().stream()
                .flatMap(node -> node.lies.all().stream())
                .map(Accusation::liar)
                .distinct()
                .toList();
    }

    private void contactReports(UnaryOperator<NodeOutcome> forgery) {
        cluster.envelopesOfContact =
                envelope -> {
                    if (envelope.kind() != Envelope.OUTCOME) return List.of(envelope);
                    var real = MessageSender.decodeOutcome(envelope);
                    return List.of(outcomeEnvelope(real.id(), forgery.apply(real.outcome())));
                };
    }

    private static NodeOutcome withoutRows(NodeOutcome outcome) {
        return outcome instanceof Outcome.Done done
                ? done.withResult(new Result.Rows(List.of(), Bytes.EMPTY))
                : outcome;
    }

    @Test
    void theRouterOutvotesAndAccusesALiarThatAnswersFirst() {
        liars(List.of(LIAR));

        assertThat(read(SCAN)).containsExactly("a=true", "m=true");
        assertThat(accused()).containsExactly(LIAR);
    }

    @Test
    void aLiarThatAnswersLastIsAccusedToo() {
        liars(List.of(NODES.getLast()));

        assertThat(read(GET)).containsExactly("a=true");
        assertThat(accused()).containsExactly(NODES.getLast());
    }

    @Test
    void oneLiarTooManyIsBelieved() {
        liars(NODES.subList(0, 2));
        cluster.withClientKey();

        assertThat(read(GET)).containsExactly("a=false");
    }

    @Test
    void oneAnswerIsNeverEnoughHoweverOftenItComes() {
        cluster.replicas =
                (node, request) -> Optional.of(truth(request)).filter(_ -> node.equals(LIAR));

        assertThat(cluster.run(Consistency.LINEARIZABLE, PUT)).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aWeakReadWithoutAgreementIsOrderedAndNobodyIsAccused() {
        cluster.withClientKey().replicas =
                (node, request) ->
                        Optional.of(
                                Statement.isWeakRead(request)
                                        ? answer(request, "old" + node, node.value())
                                        : truth(request));

        assertThat(read(Consistency.EVENTUAL, GET)).containsExactly("a=true");
        assertThat(accused()).isEmpty();
    }

    @Test
    void aClientWithoutAKeyTrustsItsContact() {
        contactReports(AttestedAnswersTest::withoutRows);

        assertThat(read(GET)).isEmpty();
    }

    @Test
    void aContactCannotForgeRowsForAClientWithAKey() {
        cluster.withClientKey();
        contactReports(AttestedAnswersTest::withoutRows);

        assertThat(read(SCAN)).containsExactly("a=true", "m=true");
    }

    @Test
    void aContactCannotSkipAShardOfAScan() {
        cluster.withClientKey().requestsAtContact =
                request -> request.withShard(FourVoters.RIGHT, 1);

        assertThat(read(SCAN)).containsExactly("a=true", "m=true");
    }

    @Test
    void aContactCannotAskForAWeakerLevel() {
        cluster.withClientKey().replicas =
                (_, request) ->
                        Optional.of(
                                Statement.isWeakRead(request)
                                        ? answer(request, "old", 1)
                                        : truth(request));
        cluster.requestsAtContact =
                its ->
                        new Request(
                                its.tag(),
                                its.origin(),
                                its.table(),
                                its.shard(),
                                0,
                                Consistency.EVENTUAL,
                                its.token(),
                                its.trace(),
                                its.operation());

        assertThat(read(GET)).containsExactly("a=true");
    }

    @Test
    void aContactCannotRefuseAWriteThatItHasPassedOn() {
        cluster.withClientKey().run(Consistency.LINEARIZABLE, GET);
        contactReports(_ -> new Refusal(ErrorCode.PERMISSION_DENIED, "a lie"));

        assertThat(cluster.run(Consistency.LINEARIZABLE, PUT)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aRefusalThatTwoContactsGiveIsBelieved() {
        Command twoShards =
                Requests.operation(
                        List.of(),
                        List.of(
                                new Mutation.Delete(Bytes.utf8("a")),
                                new Mutation.Delete(Bytes.utf8("z"))));

        assertThat(cluster.withClientKey().run(Consistency.LINEARIZABLE, twoShards))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.SEVERAL_SHARDS));
    }

    @Test
    void aTrueAnswerWithAFalseAttestationCostsNoFurtherAttempt() {
        cluster.withClientKey().envelopesOfContact =
                envelope -> {
                    if (envelope.kind() != Envelope.ATTESTATION) return List.of(envelope);
                    Attestation real = AttestationCodec.INSTANCE.decode(envelope.body());
                    Bytes mac = real.voter().equals(LIAR) ? Bytes.EMPTY : real.mac();
                    return List.of(new Attestation(real.id(), real.voter(), mac).toEnvelope());
                };

        Outcome.Done done = (Outcome.Done) cluster.run(Consistency.LINEARIZABLE, GET);

        assertThat(done.evidence().answered()).hasSize(2).doesNotContain(LIAR);
        assertThat(cluster.client.contact()).isEqualTo(cluster.contact);
    }

    @Test
    void aLiarCannotDisplaceTheAttestationsOfOthers() {
        cluster.withClientKey().envelopesOfContact =
                envelope -> {
                    if (envelope.kind() != Envelope.ATTESTATION) return List.of(envelope);
                    RequestId id = AttestationCodec.INSTANCE.decode(envelope.body()).id();
                    List<Envelope> all = new ArrayList<>(List.of(envelope));
                    all.addAll(
                            Collections.nCopies(
                                    100, new Attestation(id, LIAR, Bytes.EMPTY).toEnvelope()));
                    return all;
                };
        assertThat(read(GET)).containsExactly("a=true");
        assertThat(cluster.client.contact()).isEqualTo(cluster.contact);
    }

    @Test
    void aContactCannotConfirmItsRefusalOverALink() {
        cluster.withClientKey().run(Consistency.LINEARIZABLE, GET);
        cluster.linkOfContact = Optional.of(new NodeId(99));
        contactReports(_ -> new Refusal(ErrorCode.KEY_TOO_LARGE, "a lie"));
        assertThat(cluster.run(Consistency.LINEARIZABLE, PUT)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aKeyForAnotherTableDoesNotCutAScanShort() {
        cluster.client.requireAttestations(new TableId(8), NODES.size(), () -> 1);
        cluster.node(cluster.contact)
                .received(
                        FourVoters.ENDPOINT,
                        new SessionKey(
                                        new ClientId(1),
                                        FourVoters.ENDPOINT,
                                        new TableId(8),
                                        FourVoters.keysOf(LIAR).agreementKey())
                                .toEnvelope());
        assertThat(read(SCAN)).containsExactly("a=true", "m=true");
    }

    @Test
    void aClientSaysWhenTooFewContactsHaveNamedTheKeys() {
        cluster.unreachable = NODES.stream().filter(node -> !node.equals(cluster.contact)).toList();
        assertThat(cluster.withClientKey().run(Consistency.LINEARIZABLE, PUT))
                .isInstanceOf(Outcome.Unknown.class)
                .asString()
                .contains("2 of the client's 4 addresses must name");
    }

    @Test
    void aClientWithoutAGrantGetsNeitherRosterNorAttestations() {
        List<Integer> kinds = new ArrayList<>();
        cluster.allowsAttestations = false;
        cluster.withClientKey().envelopesOfContact =
                envelope -> {
                    kinds.add(envelope.kind());
                    return List.of(envelope);
                };
        cluster.run(Consistency.LINEARIZABLE, GET);
        assertThat(kinds).containsOnly(Envelope.OUTCOME);
    }

    @Test
    void aSingleContactCannotChangeTheKeysOfTheVoters() {
        Rosters rosters = new Rosters(FourVoters.TABLE, 4, 3);
        Roster roster = new Roster(FourVoters.TABLE, List.of(), new TreeMap<>());
        roster.agreementKeys().put(LIAR, FourVoters.keysOf(LIAR).agreementKey());

        assertThat(rosters.claimed(LIAR, roster)).isFalse();
        assertThat(rosters.claimed(LIAR, roster)).isFalse();
        assertThat(rosters.claimed(NODES.getLast(), roster)).isTrue();
    }
}
