package io.capstan.saga.engine;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.SecretPages;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.saga.engine.rules.Takeover;
import io.capstan.saga.store.RunnerRows;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaListing;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaReader;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.SagaTable;
import io.capstan.saga.store.StoredSaga;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.store.KvTransaction;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The sagas of a cluster, as one node serves and runs them. Every node has one, and any can answer
/// any call. The calls wait, and throw a `CapstanException`.
///
/// The caller has authenticated the user, and decides who may see and change which saga.
public final class SagaEngine implements AutoCloseable {
    /// A saga whose definition and input are larger is refused.
    private static final int MAX_PLAN_BYTES = 256 << 10;

    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:-]{1,128}");

    private static final Pattern FULL_ID = Pattern.compile(ID.pattern() + "(@[^/]{1,256})?");

    private final SagaTable table;
    private final SagaReader reader;
    private final Runner runner;
    private final RunnerWatch watch;

    public SagaEngine(CapstanClient client, SagaPorts ports) {
        table = new SagaTable(client);
        reader = new SagaReader(table);
        runner = new Runner(client, table, ports);
        watch = new RunnerWatch(runner, table, ports.threads());
    }

    /// From now on the node takes over the sagas of dead ones. It does not wait.
    public void start() {
        watch.start();
    }

    /// The owner must report each change of the tables in the node's catalog. The engine looks for
    /// sagas only while their table is among them. It does not wait.
    public void tablesChanged(Collection<TableEntry> tables) {
        table.tablesChanged(tables);
    }

    /// Checks and stores a saga, and returns while it runs. The same call again returns the same
    /// saga, so it is safe after an unknown outcome.
    public SagaStatus run(
            String owner, String id, SagaDefinition definition, SagaValue.Fields input) {
        var plan = new SagaPlan(id, runner.runtime().randomLong(), owner, definition, input);
        requireValid(id, plan);
        Optional<StoredSaga> existing = read(id).or(() -> startedBySql(plan));
        StoredSaga saga = existing.orElseGet(() -> create(plan));
        requireSame(saga, plan);
        return saga.record().status();
    }

    private Optional<StoredSaga> read(String fullId) {
        return reader.find(fullId).flatMap(_ -> runner.store().read(fullId));
    }

    private Optional<StoredSaga> startedBySql(SagaPlan plan) {
        return reader.inDatabases(plan.id()).stream()
                .filter(id -> isOwnedBy(id, plan.owner()))
                .flatMap(id -> read(id.toString()).stream())
                .filter(saga -> saga.plan().isRepeatedBy(plan))
                .findFirst();
    }

    private boolean isOwnedBy(SagaId id, String owner) {
        return id.owner().isEmpty()
                ? reader.find(id.toString()).filter(saga -> saga.owner().equals(owner)).isPresent()
                : id.owner().equals(owner);
    }

    /// A saga that was started without SQL, or before the upgrade, must not run twice.
    private boolean continuesSagaOfCluster(SagaId id, SagaPlan plan, String database) {
        return reader.find(id.name())
                .filter(saga -> id.owner().isEmpty() || saga.owner().equals(plan.owner()))
                .flatMap(_ -> runner.store().read(id.name()))
                .map(StoredSaga::plan)
                .filter(old ->
                        old.isRepeatedBy(
                                        new SagaPlan(
                                                plan.id(),
                                                plan.instance(),
                                                old.owner(),
                                                plan.definition(),
                                                plan.input()))
                                || old.databases().contains(database))
                .isPresent();
    }

    /// Nor must one that was started before the database changed whether owners share their ids.
    private SagaId continuedInDatabase(SagaId wanted, String owner) {
        return reader.inDatabases(wanted.name()).stream()
                .filter(id -> id.database().equals(wanted.database()))
                .filter(id -> wanted.owner().isEmpty() || isOwnedBy(id, owner))
                .min(Comparator.comparing(id -> !id.owner().equals(owner)))
                .orElse(wanted);
    }

    /// Like [#run], but the saga exists only if the transaction commits. Its first lease names a
    /// runner that never lives. So any node takes it over within seconds, unless this one has run
    /// the result after the commit.
    ///
    /// @param definitionIn what the same text meant while the database had another name
    Runnable runAtCommit(
            KvTransaction transaction,
            SqlSagas.Start start,
            SagaDefinition definition,
            Function<String, SagaDefinition> definitionIn,
            SagaValue.Fields input,
            boolean plansSql) {
        String owner = start.owner();
        var wanted = new SagaId(start.id(), start.scope().databaseId(), start.scope().owner());
        var asked =
                new SagaPlan(
                        wanted.toString(), runner.runtime().randomLong(), owner, definition, input);
        requireValid(wanted.name(), asked);
        requireRoom(asked.id());
        String id =
                continuesSagaOfCluster(wanted, asked, start.database())
                        ? wanted.name()
                        : continuedInDatabase(wanted, owner).toString();
        var plan = new SagaPlan(id, asked.instance(), owner, definition, input);
        check(plan, plansSql);
        table.createUnlessExists();
        StoredSaga saga =
                runner.store()
                        .createIn(
                                transaction,
                                new StoredSaga(plan, runner.firstRecord(plan, plan.instance())));
        boolean repeatsAfterRename =
                !id.equals(wanted.name())
                        && saga.plan().databases().stream()
                                .filter(name -> !name.equals(start.database()))
                                .map(name ->
                                        new SagaPlan(id, 0, owner, definitionIn.apply(name), input))
                                .anyMatch(saga.plan()::isRepeatedBy);
        if (!repeatsAfterRename) requireSame(saga, plan);
        long firstHolder = saga.plan().instance();
        return () -> runner.turns().run(() -> adoptCommitted(id, firstHolder));
    }

    private void adoptCommitted(String id, long firstHolder) {
        try {
            if (!runner.room().test(id) || reader.find(id).isEmpty()) return;
            runner.store()
                    .takeOver(firstHolder, List.of(id), saga -> runner.takeover(saga).fromCommit())
                    .forEach(runner::adopt);
            new RunnerRows(table).removeIfIdle(firstHolder);
        } catch (CapstanException _) {
            // The watch of some node finds it.
        }
    }

    private static void requireSame(StoredSaga saga, SagaPlan plan) {
        if (!saga.plan().isRepeatedBy(plan))
            throw CapstanException.refused(
                    ErrorCode.SAGA_EXISTS,
                    "the id "
                            + SagaId.parse(plan.id()).name()
                            + " belongs to another saga; choose another id");
    }

    /// Throws what [#run] would about the definition and its input, and changes nothing. A saga
    /// that exists is not checked again.
    public void check(String owner, String id, SagaDefinition definition, SagaValue.Fields input) {
        var plan = new SagaPlan(id, 0, owner, definition, input);
        requireValid(id, plan);
        check(plan, true);
    }

    private void check(SagaPlan plan, boolean plansSql) {
        if (reader.find(plan.id()).isEmpty()) runner.steps().check(plan, plansSql);
    }

    private static void requireValid(String name, SagaPlan plan) {
        if (!ID.matcher(name).matches())
            throw invalid("an id has 1 to 128 letters, digits and the characters . _ : -");
        if (plan.definition().steps().isEmpty()) throw invalid("the saga has no steps");
        if (plan.bytes() > MAX_PLAN_BYTES)
            throw invalid("a saga and its input can have at most " + MAX_PLAN_BYTES + " bytes");
    }

    private StoredSaga create(SagaPlan plan) {
        requireRoom(plan.id());
        runner.steps().check(plan, true);
        table.createUnlessExists();
        StoredSaga saga =
                runner.store().create(new StoredSaga(plan, runner.firstRecord(plan, runner.id())));
        if (saga.plan().instance() == plan.instance()) runner.adopt(saga);
        return saga;
    }

    public Optional<SagaStatus> find(String id) {
        return find(id, Optional.empty());
    }

    /// By its full id, or by a name that only one saga has. Without an `owner`, among those of all.
    public Optional<SagaStatus> find(String id, Optional<String> owner) {
        if (!FULL_ID.matcher(id).matches()) return Optional.empty();
        Optional<SagaStatus> exact =
                reader.find(id).filter(saga -> owner.map(saga.owner()::equals).orElse(true));
        if (exact.isPresent()) return exact;
        List<SagaId> named =
                reader.inDatabases(id).stream()
                        .filter(each -> owner.map(user -> isOwnedBy(each, user)).orElse(true))
                        .toList();
        if (named.size() > 1)
            throw invalid("several sagas have the id " + id + "; name one of " + named);
        return named.stream().findFirst().flatMap(only -> reader.find(only.toString()));
    }

    /// Those of the database with this name, and then that of the cluster.
    List<SagaStatus> findIn(String database, String name) {
        if (!ID.matcher(name).matches()) return List.of();
        return Stream.concat(reader.inDatabases(name).stream(), Stream.of(SagaId.ofCluster(name)))
                .filter(id -> id.isVisibleIn(database))
                .flatMap(id -> reader.find(id.toString()).stream())
                .toList();
    }

    /// `after` is empty, or [SagaListing#next] of the page before.
    public SagaListing list(
            Optional<String> owner, boolean unfinishedOnly, Bytes after, int limit) {
        return reader.list(owner, unfinishedOnly, after, limit);
    }

    /// See [Takeover#resume].
    public SagaStatus resume(String id, String user, boolean skips) {
        return change(id, takeover -> takeover.resume(user, skips));
    }

    /// See [Takeover#compensate].
    public SagaStatus compensate(String id, String user, boolean forces) {
        return change(id, takeover -> takeover.compensate(user, forces));
    }

    /// Reading the saga first makes the transaction's snapshot include its last change.
    private SagaStatus change(String given, Function<Takeover, SagaRecord> change) {
        String id = find(given).orElseThrow(() -> unknown(given)).id();
        if (!runner.has(id)) requireRoom(id);
        StoredSaga saga =
                runner.store()
                        .change(id, found -> change.apply(runner.takeover(found)))
                        .orElseThrow(() -> unknown(id));
        if (saga.record().needsRunner()) runner.adopt(saga);
        return saga.record().status();
    }

    private void requireRoom(String id) {
        if (!runner.room().test(id))
            throw CapstanException.refused(
                    ErrorCode.OVERLOADED,
                    "this node runs as many sagas as it can; retry later, or ask another node");
    }

    public SecretPages secrets() {
        return runner.store().plans();
    }

    public SagaCounts counts() {
        return runner.counts();
    }

    public static CapstanException unknown(String id) {
        return CapstanException.refused(
                ErrorCode.UNKNOWN_SAGA, "there is no saga " + id + "; see: capstan saga list");
    }

    private static CapstanException invalid(String why) {
        return CapstanException.refused(ErrorCode.INVALID_SAGA, why);
    }

    /// Starts nothing more. Other nodes take its sagas over within seconds.
    @Override
    public void close() {
        watch.close();
        runner.close();
    }
}
