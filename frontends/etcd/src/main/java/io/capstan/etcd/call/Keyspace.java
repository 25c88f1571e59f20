package io.capstan.etcd.call;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.RowKeys;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.etcd.message.Status;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.store.OwnTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// This node's way to the keyspace's program. Every step gets one [Answer]; a refusal or an unknown
/// outcome is one that has failed.
///
/// The table is created by the first call of a client, so that a cluster which is about to be
/// restored has none.
public final class Keyspace {
    public static final String TABLE = "etcd.keys";

    /// etcd's time for a request. Then a write's outcome is unknown.
    private static final Duration DEADLINE = Duration.ofSeconds(7);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private static final List<Consistency> LINEARIZABLE = List.of(Consistency.LINEARIZABLE);
    private static final List<Consistency> EVENTUAL = List.of(Consistency.EVENTUAL);

    private final GatewayNode node;

    private final List<Runnable> replacementListeners = new ArrayList<>();
    private final StepBatches batches;

    private final LeaderCheck leaderCheck = new LeaderCheck(this);
    private final FirstEpoch firstEpoch;
    private @Nullable Promise<Status> creation;
    private @Nullable TableId table;
    private @Nullable ShardDescriptor shard;
    private long seenRevision;
    private long seenIndex;
    private long term = 1;
    private Bytes header = Bytes.EMPTY;
    private long headerRevision;

    public Keyspace(GatewayNode node) {
        this.node = node;
        batches = new StepBatches(this);
        firstEpoch = new FirstEpoch(node);
    }

    public void start() {
        node.view().onChange(this::findTable);
        findTable();
    }

    private void findTable() {
        TableId found = node.view().table(TABLE).map(TableEntry::id).orElse(null);
        boolean isReplaced =
                table != null
                        && !table.equals(found)
                        && (found == null || !node.view().isCopyOf(found, table));
        if (!Objects.equals(table, found)) seenIndex = 0;
        table = found;
        shard =
                found == null
                        ? null
                        : node.view().shards(found).stream()
                                .filter(each -> each.range().contains(RowKeys.ALL.from()))
                                .findFirst()
                                .orElse(null);
        if (!isReplaced) return;
        seenRevision = 0;
        replacementListeners.forEach(Runnable::run);
    }

    /// The listener runs when the table has been dropped, or one that is not its copy has its name.
    public void onReplacement(Runnable listener) {
        replacementListeners.add(listener);
    }

    public GatewayNode node() {
        return node;
    }

    public boolean exists() {
        return table != null && creation == null;
    }

    /// Its first command writes the state, so that no backup lacks it.
    public Promise<Status> create() {
        if (creation == null)
            creation =
                    new OwnTable(node, TABLE, 1)
                            .ensure()
                            .then(_ -> writeState())
                            .recover(RequestFailure.class, Keyspace::failed)
                            .map(Answer::status)
                            .always(() -> creation = null);
        return creation;
    }

    private Promise<Answer> writeState() {
        findTable();
        Step first = node.view().allows(Feature.BOUNDED_STEPS) ? Step.UPGRADE : Step.CONTINUE;
        return run(node.cluster(), first, Bytes.EMPTY);
    }

    private static Promise<Answer> failed(RequestFailure why) {
        return Promise.of(Answer.failed(statusOf(why.outcome())));
    }

    public Optional<ShardDescriptor> shard() {
        return Optional.ofNullable(shard);
    }

    /// Tells whether there is a leader: at once, or within a second.
    public Promise<Boolean> checkLeader() {
        return leaderCheck.run();
    }

    /// It can be empty although there is one; [#checkLeader] first.
    public Optional<NodeId> leader() {
        return routedLeader().or(leaderCheck::lastToAnswer);
    }

    Optional<NodeId> routedLeader() {
        return shard().flatMap(each -> node.view().leader(each.shard()));
    }

    /// The highest revision that this node has told any client.
    public long seenRevision() {
        return seenRevision;
    }

    /// The highest index of the shard's log that has answered this node.
    public long seenIndex() {
        return seenIndex;
    }

    /// The first field of an answer, encoded. Many answers in a row have the same.
    Bytes header(long revision) {
        if (header.isEmpty() || revision != headerRevision) {
            headerRevision = revision;
            header =
                    new ProtobufWriter(40)
                            .message(
                                    1,
                                    new Header(
                                            node.view().clusterId().value(),
                                            node.view().self().value(),
                                            revision,
                                            term))
                            .bytes();
        }
        return header;
    }

    /// The shard's term at its last answer to this node, and at least 1.
    public long term() {
        return term;
    }

    public Promise<Answer> run(Call call, Step step, Record request) {
        return run(call, step, Protobuf.encode(request));
    }

    public Promise<Answer> run(Call call, Step step, Bytes request) {
        return run(call, step, step.isShort(), request);
    }

    /// Repeats the step while the keyspace is busy. Steps of a user who has logged in go alone,
    /// because rate limits count requests. What a consumer of the answer throws ends the call.
    public Promise<Answer> run(Call call, Step step, boolean isShort, Bytes request) {
        Promise<Answer> result = new Promise<>();
        runUntilDone(call, step, isShort, request, result);
        return result;
    }

    private void runUntilDone(
            Call call, Step step, boolean isShort, Bytes request, Promise<Answer> result) {
        boolean isBatched =
                isShort
                        && request.length() <= StepBatches.MAX_REQUEST_BYTES
                        && call.user().equals(Users.ANYONE);

        Promise<Answer> sent =
                isBatched
                        ? batches.add(step, request)
                        : run(node.cluster(call.user()), step, request);
        sent.whenDone(
                answer -> {
                    if (answer.kind() != Answer.Kind.BUSY)
                        call.guard(() -> result.complete(answer));
                    else if (!call.isClosed()) runUntilDone(call, step, false, request, result);
                },
                call::fail);
    }

    /// A stream must outlast an overload, so its step is repeated if it is refused for that.
    public Promise<Answer> runPatiently(Call call, Step step, Bytes request) {
        return Promise.repeat(() ->
                run(call, step, request)
                        .then(answer ->
                                call.isStream() && answer.status().isOverload()
                                        ? node.loop()
                                                .pause(RETRY_DELAY)
                                                .map(_ ->
                                                        Optional.of(answer)
                                                                .filter(_ -> call.isClosed()))
                                        : Promise.of(Optional.of(answer))));
    }

    public void retryLater(Runnable attempt) {
        node.loop().schedule(RETRY_DELAY, attempt);
    }

    /// A query is linearizable. A command may answer that it is busy.
    public Promise<Answer> run(Cluster cluster, Step step, Bytes request) {
        ProgramCall call = step.call(request);
        return submit(
                cluster,
                LINEARIZABLE,
                step.writes()
                        ? new Command.Program(Requests.UNNUMBERED, call)
                        : new Query.Program(call));
    }

    /// Asks the nearest replica, which needs no leader. As in etcd, a node never goes back behind
    /// what it has answered before: if that replica lags, it asks the leader.
    public Promise<Answer> readNearby(Cluster cluster, Step step, Bytes request) {
        long atLeast = seenRevision;
        Promise<Answer> nearby = submit(cluster, EVENTUAL, new Query.Program(step.call(request)));
        return nearby.then(
                        answer -> answer.revision() >= atLeast ? Promise.of(false) : checkLeader())
                .then(asksLeader -> asksLeader ? run(cluster, step, request) : nearby);
    }

    /// Like [#run]; if there is no change within `wait`, the answer is that it is busy.
    public Promise<Answer> awaitChanges(Answer.ChangesRequest request, Duration wait) {
        ProgramCall call = Step.CHANGES.call(Protobuf.encode(request));
        return submit(node.cluster(), LINEARIZABLE, new Query.Program(call, (int) wait.toMillis()));
    }

    /// Takes steps of the deletion that `opened` has begun, until it is complete. One that has met
    /// only deleted keys takes no revision.
    public Promise<Nothing> complete(Call call, Answer opened) {
        return Promise.until(() ->
                run(node.cluster(call.user()), Step.CONTINUE, Bytes.EMPTY)
                        .map(answer -> {
                            if (answer.kind() == Answer.Kind.FAILED)
                                throw EtcdError.TIMEOUT.exception();
                            return answer.isDone() || answer.revision() > opened.revision();
                        }));
    }

    private Promise<Answer> submit(Cluster cluster, List<Consistency> level, Operation operation) {
        TableId asked = table;
        if (asked == null)
            return node.loop()
                    .pause(Duration.ZERO)
                    .map(_ -> Answer.failed(EtcdError.NO_LEADER.status()));
        var request =
                new ClientRequest(
                        asked, ShardId.NONE, level, operation, TraceContext.NONE, DEADLINE);
        boolean needsEpoch = operation instanceof Command && firstEpoch.isUnchecked(asked);
        Promise<Outcome.Done> sent =
                needsEpoch
                        ? firstEpoch.ensure(asked).then(_ -> cluster.submit(request))
                        : cluster.submit(request);
        return sent.map(
                        done -> {
                            if (level.equals(LINEARIZABLE))
                                leaderCheck.leaderHasAnswered(done.evidence().answered());
                            return answerOf(done, asked);
                        })
                .recover(RequestFailure.class, Keyspace::failed)
                .recover(RuntimeException.class, this::afterDefect);
    }

    /// Batches, watches and probes wait for an answer, so they get one.
    private Promise<Answer> afterDefect(RuntimeException defect) {
        node.loop().reportDefect(defect);
        return Promise.of(Answer.failed(EtcdError.TIMEOUT.status()));
    }

    private Answer answerOf(Outcome.Done done, TableId asked) {
        if (!(done.result() instanceof Result.ProgramOutput(Bytes output)))
            return Answer.failed(statusOf(done));
        if (output.isEmpty()) return new Answer(Answer.Kind.BUSY, 0, output);
        Answer answer = Protobuf.decode(Answer.class, output);
        if (table == null || !(asked.equals(table) || node.view().isCopyOf(table, asked)))
            return answer;
        seenRevision = Math.max(seenRevision, answer.revision());
        long known = node.view().term(done.shard());
        if (known > term) {
            term = known;
            header = Bytes.EMPTY;
        }
        if (done.position().position() instanceof Position.LogIndex(long index))
            seenIndex = Math.max(seenIndex, index);
        return answer;
    }

    /// For an outcome that is not what was asked for. Whatever is no refusal is a timeout, which
    /// etcd's clients know to be uncertain.
    public static Status statusOf(NodeOutcome outcome) {
        if (!(outcome instanceof Refusal(ErrorCode code, String message, var _)))
            return EtcdError.TIMEOUT.status();
        if (Cluster.lacksMemory(outcome)) return EtcdError.NO_MEMORY.status();
        Status unavailable = new Status(Status.UNAVAILABLE, "capstan: " + message);
        Status invalid = new Status(Status.INVALID_ARGUMENT, "capstan: " + message);
        return switch (code.category()) {
            case NO_MAJORITY -> EtcdError.NO_LEADER.status();
            case TIMED_OUT -> EtcdError.TIMEOUT.status();
            case OVERLOADED -> EtcdError.TOO_MANY_REQUESTS.status();
            case NO_SPACE -> EtcdError.NO_SPACE.status();
            case TOO_LARGE ->
                    code == ErrorCode.TOO_MANY_PARTS
                            ? EtcdError.TRANSACTION_TOO_LARGE.status()
                            : invalid;
            case DENIED -> EtcdError.PERMISSION_DENIED.status();
            // The others concern the gateway's table, which the caller has not chosen.
            case INVALID -> code == ErrorCode.MALFORMED ? invalid : unavailable;
            case REPLICA_UNAVAILABLE, UNAVAILABLE, CONFLICT, INTERRUPTED, MISSING_TABLE ->
                    unavailable;
        };
    }
}
