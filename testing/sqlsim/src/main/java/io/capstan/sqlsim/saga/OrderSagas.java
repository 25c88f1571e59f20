package io.capstan.sqlsim.saga;

import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// SQL transactions that each store an order and start the saga that pays it. The law: an order has
/// its saga, and no saga exists without its order.
final class OrderSagas {
    private static final String PAYMENT =
            """
            name: payment
            steps:
              - name: pay
                sql:
                  - statement: UPDATE counters SET n = n + 1 WHERE name = $1
                    parameters: ["${saga.id}"]
            """;
    private static final List<String> ISOLATIONS =
            List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final List<String> ids = new ArrayList<>();
    private final Set<String> acknowledged = new TreeSet<>();

    OrderSagas(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
    }

    boolean place(SagaNodes.Node node) {
        String id = "order" + ids.size();
        ids.add(id);
        var sql = new SqlConnection(node.process(), RandomSagas.DATABASE, 0, false, _ -> {});
        try {
            sql.execute("BEGIN ISOLATION LEVEL " + random.pick(ISOLATIONS));
            sql.execute("SAVEPOINT empty");
            sql.execute("INSERT INTO counters VALUES ($1, 0)", id);
            sql.execute("SELECT capstan_start_saga($1, $2)", id, PAYMENT);
            boolean undoes = random.chance(0.3);
            if (undoes) sql.execute(random.nextBoolean() ? "ROLLBACK" : "ROLLBACK TO empty");
            sql.execute("COMMIT");
            if (!undoes) acknowledged.add(id);
            return true;
        } finally {
            sql.close();
        }
    }

    /// False while a saga has not ended. Call it when no commit is on its way any more.
    boolean judge(SagaNodes.Node node) {
        var sql = new SqlConnection(node.process(), RandomSagas.DATABASE, 0, false, _ -> {});
        try {
            sql.execute("SET capstan.consistency = linearizable");
            for (String id : ids) {
                SagaState state = node.engine().find(id).map(SagaStatus::state).orElse(null);
                if (state == SagaState.PAUSED) node.engine().resume(id, "operator", false);
                if (state != null && !state.hasEnded()) return false;
                List<Long> payments =
                        sql.execute("SELECT n FROM counters WHERE name = $1", id).numbers();
                boolean holds =
                        state == null
                                ? payments.isEmpty() && !acknowledged.contains(id)
                                : payments.equals(List.of(state == SagaState.DONE ? 1L : 0L));
                if (!holds)
                    run.violations()
                            .report(
                                    ViolationCollector.SAGA,
                                    "the saga of "
                                            + id
                                            + " is "
                                            + state
                                            + ", and its payments are "
                                            + payments);
            }
            return true;
        } finally {
            sql.close();
        }
    }
}
