package io.capstan.operatorsim.application;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.port.HttpCaller;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.sqlsim.process.SqlProcess;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// Two tables that sagas keep equal, with one step for each.
final class SagaSteps extends TablePair {
    private static final String OWNER = "operator";
    private static final int MAX_LOOKS = 30;

    private final Map<SqlProcess, SagaEngine> engines = new LinkedHashMap<>();

    SagaSteps(Cluster cluster, String name, String options) {
        super(cluster, name, options);
    }

    @Override
    public boolean uses(String table) {
        return super.uses(table) || table.equals(SagaRows.TABLE);
    }

    @Override
    public boolean hasExpiry() {
        return false;
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        run(table -> new KeyOperation.Put(table, Integer.toString(key), Long.toString(value)));
    }

    private void run(Function<String, KeyOperation> write) {
        var saga =
                new SagaDefinition(
                        "pair",
                        List.of(
                                SagaStep.of("first", SagaAction.transaction(write.apply(name)))
                                        .asPivot(),
                                SagaStep.of("second", SagaAction.transaction(write.apply(second)))
                                        .startingAfter(List.of("first"))),
                        Optional.empty());
        String id = "pair" + cluster.random.nextLong();
        SagaState end =
                cluster.call(process -> {
                    SagaEngine engine = engineOf(process);
                    SagaState state = engine.run(OWNER, id, saga, SagaValue.Fields.NONE).state();
                    for (int look = 0; look < MAX_LOOKS && !state.hasEnded(); look++) {
                        process.sleep(100);
                        state = engine.find(id).map(SagaStatus::state).orElse(state);
                    }
                    return state;
                });
        Failure.unless(end == SagaState.DONE, () -> "the saga is " + end);
    }

    /// It must not take over the workload's sagas, whose service it cannot call.
    private SagaEngine engineOf(SqlProcess process) {
        engines.keySet().removeIf(other -> !other.isAlive());
        SagaEngine engine =
                engines.computeIfAbsent(
                        process,
                        _ -> {
                            var created =
                                    new SagaEngine(
                                            process.client(),
                                            new SagaPorts(
                                                    OWNER,
                                                    task -> process.startThread(0, task, () -> {}),
                                                    new NoServices(),
                                                    process::open,
                                                    _ ->
                                                            new Permissions(
                                                                    List.of(Grant.EVERYTHING))));
                            if (!cluster.isShared()) created.start();
                            return created;
                        });
        engine.tablesChanged(process.client().tables());
        return engine;
    }

    @Override
    public List<SortedMap<Integer, Long>> readIndexes() {
        finishSagas();
        return super.readIndexes();
    }

    @Override
    public void repairAfterRecovery() {
        finishSagas();
        super.repairAfterRecovery();
    }

    /// A restore pauses them.
    private void finishSagas() {
        List<SagaStatus> open =
                cluster.call(process -> {
                    SagaEngine engine = engineOf(process);
                    List<SagaStatus> sagas =
                            engine.list(Optional.of(OWNER), true, Bytes.EMPTY, 100).sagas();
                    for (SagaStatus saga : sagas)
                        if (saga.state() == SagaState.PAUSED)
                            engine.resume(saga.id(), OWNER, false);
                    return sagas;
                });
        Failure.unless(open.isEmpty(), () -> "sagas have not ended: " + open);
    }

    private static final class NoServices implements HttpCaller {
        @Override
        public Optional<String> refusal(URI url) {
            return Optional.of("no step calls a service");
        }

        @Override
        public CompletionStage<HttpAnswer> send(HttpCall call) {
            throw new IllegalStateException("a refused call was sent");
        }
    }
}
