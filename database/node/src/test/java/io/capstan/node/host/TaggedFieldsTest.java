package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.crdt.UpdateRetries;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.kernel.protocol.LeadershipRefusals;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.message.MessageSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What nodes send to each other, and to a released client, before and after fields are allowed.
class TaggedFieldsTest {
    private static final int NEWEST = Feature.TAGGED_FIELDS.since();
    private static final Bytes FALSE_GRANT = Bytes.utf8("sql.attribute.");
    private static final Bytes BODY = Bytes.utf8("a call");
    private static final ServiceCall CALL =
            new ServiceCall(ServiceCall.Service.STANDING_JOBS, BODY);

    private final TestCluster cluster = new TestCluster(3);
    private final TestClient client = cluster.client();
    private final TestNode first = cluster.node("n1");

    private void raise(int version) {
        cluster.awaitCatalog();
        cluster.run(Duration.ofSeconds(1));
        administer(new AdminOperation.RaiseVersion(version));
        cluster.run(Duration.ofSeconds(4));
    }

    private void administer(AdminOperation operation) {
        assertThat(client.administer(first, ShardId.NONE, operation))
                .isInstanceOf(Outcome.Done.class);
    }

    private TableId create(String... options) {
        Map<String, String> all = new TreeMap<>(Map.of("shards", "1"));
        for (int i = 0; i < options.length; i += 2) all.put(options[i], options[i + 1]);
        TableId table =
                client.createTable(
                        first, "t", ((PolicyCheck.Accepted) PolicyOptions.draft(all)).policy());
        cluster.run(Duration.ofSeconds(3));
        return table;
    }

    private Bytes systemRow(TestNode at, Bytes key) {
        return TestClient.rows(
                        client.ask(
                                at,
                                client.read(TableId.SYSTEM, key.utf8(), Consistency.LINEARIZABLE)))
                .getFirst()
                .value();
    }

    private static boolean anyHas(List<Envelope> sent, Bytes part) {
        return sent.stream().anyMatch(each -> each.body().hex().contains(part.hex()));
    }

    private static List<Request> requests(List<Envelope> sent) {
        return sent.stream()
                .filter(each -> each.kind() == Envelope.REQUEST)
                .map(each -> RequestCodec.INSTANCE.decode(each.body()))
                .toList();
    }

    @Test
    void storedRolesLoseTheirFalseGrantsWithTheUpgrade() {
        for (TestNode node : cluster.nodes())
            node.host().restrictClients((_, _) -> Optional.empty());
        raise(NEWEST - 1);
        List<Envelope> before = cluster.recordMessages();
        administer(
                new AdminOperation.ChangeRoles(
                        List.of(
                                new RoleChange.SetAttribute(
                                        "root", "createdb", Optional.of("yes")))));
        Bytes released = systemRow(first, CatalogKeys.ROLES);
        assertThat(anyHas(before, FALSE_GRANT)).isTrue();

        raise(NEWEST);
        List<Envelope> after = cluster.recordMessages();
        for (TestNode node : cluster.nodes())
            assertThat(systemRow(node, CatalogKeys.ROLES)).isEqualTo(released);
        administer(new AdminOperation.ChangeRoles(List.of(new RoleChange.Create("ann", true))));
        assertThat(anyHas(after, Bytes.utf8("createdb"))).isTrue();
        assertThat(anyHas(after, FALSE_GRANT)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 15})
    void aRetryNumberIsAFieldOnceThatIsAllowed(int version) {
        raise(version);
        TableId table = create("replication", "quorum", "conflict", "crdt", "replicas", "1");
        var put =
                new Mutation.Put(
                        BODY,
                        CrdtUpdate.increment(1).toPut(BODY).value(),
                        ReleasedRequests.context(7));
        List<Envelope> sent = cluster.recordMessages();
        for (TestNode node : cluster.nodes())
            assertThat(
                            client.ask(
                                    node,
                                    client.request(
                                            table,
                                            Consistency.EVENTUAL,
                                            tag ->
                                                    new Command.ConditionalWrite(
                                                            tag, List.of(), List.of(put)))))
                    .isInstanceOf(Outcome.Done.class);

        assertThat(anyHas(sent, put.context())).isEqualTo(version < NEWEST);
        assertThat(requests(sent).stream().anyMatch(each -> UpdateRetries.lastRetried(each) == 7))
                .isEqualTo(version == NEWEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 15})
    void aRefusalHasFieldsOnceThatIsAllowed(int version) {
        raise(version);
        ReplicaId leader =
                cluster.node(cluster.leaderOf(ShardId.SYSTEM))
                        .host()
                        .status()
                        .replicas()
                        .getFirst()
                        .address()
                        .replica();
        List<Envelope> sent = cluster.recordMessages();
        for (TestNode node : cluster.nodes())
            assertThat(
                            client.administer(
                                    node,
                                    ShardId.SYSTEM,
                                    new AdminOperation.TransferLeadership(leader)))
                    .isEqualTo(
                            LeadershipRefusals.alreadyLeader(leader, ShardId.SYSTEM)
                                    .withFields(Fields.NONE));

        Refusal whole = LeadershipRefusals.alreadyLeader(leader, ShardId.SYSTEM);
        assertThat(anyHas(sent, OutcomeCodec.INSTANCE.encode(whole))).isEqualTo(version == NEWEST);
        assertThat(sent)
                .filteredOn(each -> each.kind() == Envelope.OUTCOME)
                .map(each -> MessageSender.decodeOutcome(each).outcome())
                .contains(whole);
    }

    @Test
    void onlyAReleasedClientSpeaksOfAJobAsASagaAndGetsItsRefusalAsARow() {
        raise(NEWEST);
        List<Envelope> sent = cluster.recordMessages();
        var refusal = new Refusal(ErrorCode.PERMISSION_DENIED, "no");

        assertThat(refusedCall(NEWEST, refusal)).isEqualTo(refusal);
        assertThat(TestClient.rows(refusedCall(NEWEST - 1, refusal)))
                .map(Row::value)
                .containsExactly(OutcomeCodec.INSTANCE.encode(refusal));
        assertThat(anyHas(sent, BODY) || anyHas(sent, OutcomeCodec.INSTANCE.encode(refusal)))
                .isFalse();
    }

    private NodeOutcome refusedCall(int versionOfClient, Refusal refusal) {
        List<Request> passed = new ArrayList<>();
        first.host().passServiceRequestsTo(passed::add);
        Request request =
                client.read(TableId.SYSTEM, "", Consistency.LINEARIZABLE).withOperation(CALL);
        client.send(first, ReleasedRequests.toSend(request, versionOfClient));
        cluster.runUntil("the service is asked", () -> !passed.isEmpty());
        assertThat(passed).map(Request::operation).containsExactly(CALL);
        first.host().answer(request.id(), Refusal.asFinal(refusal));
        return client.await(request);
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 15})
    void aPolicyHasFieldsOnceThatIsAllowed(int version) {
        raise(version);
        List<Envelope> sent = cluster.recordMessages();
        var _ = create("replication", "primary_backup");

        assertThat(anyHas(sent, Bytes.utf8(";ack="))).isEqualTo(version < NEWEST);
        assertThat(
                        TableEntryCodec.INSTANCE
                                .decode(systemRow(first, CatalogKeys.table("t")))
                                .policy()
                                .protocolOptions())
                .containsEntry("ack", "sync");
    }

    @Test
    void aRequestWithAnUnknownFieldIsCarriedOut() {
        raise(NEWEST);
        TableId table = create();
        for (TestNode node : cluster.nodes())
            assertThat(
                            client.ask(
                                    node,
                                    client.putRequest(table, "k", "v")
                                            .with(Field.ofText(99), "later")))
                    .isInstanceOf(Outcome.Done.class);
    }
}
