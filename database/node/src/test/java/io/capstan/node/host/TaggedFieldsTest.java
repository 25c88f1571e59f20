package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.compat.ReleasedSteps;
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
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import io.capstan.core.wire.RoleCodec;
import io.capstan.kernel.protocol.LeadershipRefusals;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.message.MessageSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What nodes send to each other, and to a released client, before and after fields are allowed.
class TaggedFieldsTest {
    private static final int FIRST_WITH_FIELDS = Feature.TAGGED_FIELDS.since();
    private static final Bytes FALSE_GRANT = Bytes.utf8("sql.attribute.");
    private static final Bytes BODY = Bytes.utf8("a call");
    private static final ServiceCall CALL =
            new ServiceCall(ServiceCall.Service.STANDING_JOBS, BODY);

    private static final Bytes ABSENT = Bytes.utf8("absent");
    private static final Bytes READ_WITH_FALSE_VERSION =
            ABSENT.concat(Bytes.ofLong(HybridTime.MAX.value()));

    /// How such commands begin, in requests and in log entries.
    private static final Bytes STEP_WITH_NEEDED_LOCK =
            Bytes.wrap(HexFormat.of().parseHex("050f01010101"));

    private static final Bytes STEP_THAT_CLOSES =
            Bytes.wrap(HexFormat.of().parseHex("050f01020001"));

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
        raise(FIRST_WITH_FIELDS - 1);
        List<Envelope> before = cluster.recordMessages();
        administer(
                new AdminOperation.ChangeRoles(
                        List.of(
                                new RoleChange.SetAttribute(
                                        "root", "createdb", Optional.of("yes")))));
        Bytes released = systemRow(first, CatalogKeys.ROLES);
        assertThat(anyHas(before, FALSE_GRANT)).isTrue();

        raise(FIRST_WITH_FIELDS);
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

        assertThat(anyHas(sent, put.context())).isEqualTo(version < FIRST_WITH_FIELDS);
        assertThat(requests(sent).stream().anyMatch(each -> UpdateRetries.lastRetried(each) == 7))
                .isEqualTo(version == FIRST_WITH_FIELDS);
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
        assertThat(anyHas(sent, OutcomeCodec.INSTANCE.encode(whole)))
                .isEqualTo(version == FIRST_WITH_FIELDS);
        assertThat(sent)
                .filteredOn(each -> each.kind() == Envelope.OUTCOME)
                .map(each -> MessageSender.decodeOutcome(each).outcome())
                .contains(whole);
    }

    @Test
    void onlyAReleasedClientSpeaksOfAJobAsASagaAndGetsItsRefusalAsARow() {
        raise(FIRST_WITH_FIELDS);
        List<Envelope> sent = cluster.recordMessages();
        var refusal = new Refusal(ErrorCode.PERMISSION_DENIED, "no");

        assertThat(refusedCall(FIRST_WITH_FIELDS, refusal)).isEqualTo(refusal);
        assertThat(TestClient.rows(refusedCall(FIRST_WITH_FIELDS - 1, refusal)))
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

        assertThat(anyHas(sent, Bytes.utf8(";ack="))).isEqualTo(version < FIRST_WITH_FIELDS);
        assertThat(
                        TableEntryCodec.INSTANCE
                                .decode(systemRow(first, CatalogKeys.table("t")))
                                .policy()
                                .protocolOptions())
                .containsEntry("ack", "sync");
    }

    @Test
    void aRequestWithAnUnknownFieldIsCarriedOut() {
        raise(FIRST_WITH_FIELDS);
        TableId table = create();
        for (TestNode node : cluster.nodes())
            assertThat(
                            client.ask(
                                    node,
                                    client.putRequest(table, "k", "v")
                                            .with(Field.ofText(99), "later")))
                    .isInstanceOf(Outcome.Done.class);
    }

    @ParameterizedTest
    @CsvSource({"15, 15", "16, 15", "15, 16", "16, 16"})
    void aNeededLockIsAFieldOnceThatIsAllowed(int version, int versionOfClient) {
        raise(version);
        TableId table = create("shards", "2");
        List<Envelope> sent = cluster.recordMessages();
        for (TestNode node : cluster.nodes())
            commitWithAndWithoutLock(node, table, versionOfClient);

        assertThat(anyHas(sent, READ_WITH_FALSE_VERSION)).isEqualTo(version == 15);
        assertThat(anyHas(sent, STEP_WITH_NEEDED_LOCK)).isEqualTo(version == 16);
    }

    /// Its writes are in both shards, so it has a `Prepare` and a `Commit`.
    private void commitWithAndWithoutLock(TestNode at, TableId table, int versionOfClient) {
        Attempt unlocked = nextAttempt();
        assertThat(client.ask(at, commit(table, unlocked, versionOfClient)).toString())
                .contains("the lock on the absent key");
        Attempt locked = nextAttempt();
        var read =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(ABSENT)),
                        ReadTime.atLeast(HybridTime.ZERO),
                        Optional.of(
                                new LockRequest(
                                        locked,
                                        LockMode.SHARED,
                                        WaitPolicy.WAIT,
                                        500,
                                        HybridTime.ZERO)));
        assertThat(client.ask(at, client.request(table, Consistency.LINEARIZABLE, _ -> read)))
                .isInstanceOf(Outcome.Done.class);
        assertThat(((Outcome.Done) client.ask(at, commit(table, locked, versionOfClient))).result())
                .isInstanceOf(TransactionResult.Committed.class);
    }

    private Attempt nextAttempt() {
        return Attempt.first(
                new TransactionId(cluster.wallMillis(), client.nextTag().id().number()));
    }

    private Request commit(TableId table, Attempt attempt, int versionOfClient) {
        var rows = new ReadWriteSet.Builder();
        rows.add(new KeyRead(ABSENT, HybridTime.ZERO), true);
        for (int i = 0; i < 8; i++) rows.add(new Mutation.Put(Bytes.utf8(attempt + "/" + i), BODY));
        var commit =
                new CommitRequest(
                        attempt,
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(table, rows.build())),
                        List.of(),
                        HybridTime.ZERO,
                        false);
        return ReleasedRequests.toSend(
                client.request(table, Consistency.LINEARIZABLE, _ -> commit), versionOfClient);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16})
    void theClosingOfAShardIsAFieldOnceThatIsAllowed(int version) {
        raise(version);
        var _ = create();
        List<Envelope> sent = cluster.recordMessages();
        createAndDrop("dropped");

        assertThat(anyHas(sent, STEP_THAT_CLOSES)).isEqualTo(version == 16);
        assertThat(requests(sent))
                .map(Request::operation)
                .filteredOn(TransactionCommand.Prepare.class::isInstance)
                .map(TransactionCommand.Prepare.class::cast)
                .isNotEmpty()
                .allMatch(step ->
                        ReleasedSteps.isDrop(step.decider(), step.rows()) == (version == 15));
    }

    private void createAndDrop(String name) {
        client.createTable(first, name, TestCluster.policy(4));
        administer(new AdminOperation.DropTable(name));
    }

    @Test
    void commitsAndDropsGoOnWhileTheVersionIsRaised() {
        raise(15);
        TableId table = create("shards", "2");
        List<Envelope> during = cluster.recordMessages();
        for (int round = 0; !anyHas(during, STEP_THAT_CLOSES); round++) {
            assertThat(round).isLessThan(100);
            if (round == 1) administer(new AdminOperation.RaiseVersion(16));
            for (TestNode node : cluster.nodes())
                commitWithAndWithoutLock(node, table, 15 + round % 2);
            createAndDrop("dropped" + round);
        }
        cluster.run(Duration.ofSeconds(1));
        List<Envelope> after = cluster.recordMessages();
        commitWithAndWithoutLock(first, table, 15);

        assertThat(anyHas(after, READ_WITH_FALSE_VERSION)).isFalse();
        assertThat(anyHas(during, READ_WITH_FALSE_VERSION)).isTrue();
        assertThat(cluster.nodes())
                .allMatch(node -> node.failures.isEmpty() && node.refusedFrames.isEmpty());
    }

    @Test
    void noClientPutsAFieldOfItsOwnIntoALog() {
        raise(16);
        TableId table = create();
        Fields own =
                Fields.NONE
                        .with(TransactionCommand.CLOSES_SHARD, true)
                        .with(Field.ofBytes(99), BODY);
        var rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Put(ABSENT, ABSENT)), own);
        var commit =
                new CommitRequest(
                        nextAttempt(),
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(table, rows)),
                        List.of(),
                        HybridTime.ZERO,
                        false);
        Attempt aborted = nextAttempt();
        var reason = new TransactionResult.Aborted(ErrorCode.COMMIT_INTERRUPTED, "no");
        List<Envelope> sent = cluster.recordMessages();
        var done =
                (Outcome.Done)
                        client.ask(
                                first,
                                client.request(table, Consistency.LINEARIZABLE, _ -> commit));
        assertThat(
                        client.ask(
                                first,
                                client.request(
                                                table,
                                                Consistency.LINEARIZABLE,
                                                tag ->
                                                        new TransactionCommand.Abort(
                                                                tag, aborted, reason, own))
                                        .withShard(done.shard(), 0)))
                .isInstanceOf(Outcome.Done.class);

        assertThat(anyHas(sent, ABSENT)).isTrue();
        assertThat(anyHas(sent, BODY)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16})
    void theFieldsOfAChangeOfRolesAreAppliedWithItsChanges(int version) {
        for (TestNode node : cluster.nodes())
            node.host().restrictClients((_, _) -> Optional.empty());
        raise(version);
        List<Envelope> sent = cluster.recordMessages();
        Fields removal = Fields.NONE.with(Request.SETTLED_CHANGE, "u");

        assertThat(
                        createRole(
                                "ann",
                                Fields.NONE
                                        .with(Request.UNDECIDED_CHANGE, "u")
                                        .with(Request.UNDO_OF_CHANGE, BODY)))
                .isInstanceOf(Outcome.Done.class);
        assertThat(anyHas(sent, BODY)).isTrue();
        assertThat(createRole("bob", removal)).isInstanceOf(Outcome.Done.class);
        assertThat(createRole("eve", removal)).isInstanceOf(Refusal.class);
        assertThat(RoleCodec.decodeAll(Optional.of(systemRow(first, CatalogKeys.ROLES))).all())
                .map(Role::name)
                .containsExactly("ann", "bob", "root");
    }

    private NodeOutcome createRole(String name, Fields fields) {
        var change = new AdminOperation.ChangeRoles(List.of(new RoleChange.Create(name, true)));
        return client.ask(
                first,
                client.request(TableId.SYSTEM, Consistency.LINEARIZABLE, _ -> change)
                        .withFields(fields));
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16})
    void aBlockedJobHasAFieldOnceThatIsAllowedButNotForAClient(int version) {
        raise(version);
        var jobs = new JobCluster(cluster, 3, JobCluster.RAFT);
        jobs.set("healing=on node.replace_after=5s");
        List<Envelope> sent = cluster.recordMessages();
        cluster.kill("n3");
        Job blocked = jobs.awaitJob(HealJob.KIND, Job::needsDecision);

        assertThat(anyHas(sent, Bytes.utf8(blocked.note().text()))).isTrue();
        assertThat(anyHas(sent, Bytes.utf8("needs a decision: "))).isEqualTo(version == 15);
        assertThat(systemRow(first, JobKeys.job(blocked.id())))
                .isEqualTo(JobCodec.INSTANCE.encode(blocked));
    }
}
