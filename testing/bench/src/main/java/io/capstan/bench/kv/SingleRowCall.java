package io.capstan.bench.kv;

import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A put of random keys or a get of one, outside any transaction.
record SingleRowCall(TableId table, KvLoad load, BenchRows rows) implements BenchCall {
    @Override
    public void start(CapstanClient session, Randomness random, Consumer<String> completed) {
        Operation request = isPut() ? put(random) : Requests.get(random.pick(rows.keys()));
        session.send(table, load.level(), load.replicaCount(), request)
                .whenComplete((finished, _) -> completed.accept(error(finished.outcome())));
    }

    private Operation put(Randomness random) {
        List<Mutation> puts = new ArrayList<>(load.rows());
        while (puts.size() < load.rows())
            puts.add(new Mutation.Put(random.pick(rows.keys()), rows.value()));
        return Requests.operation(List.of(), puts);
    }

    private boolean isPut() {
        return load.operation() == KvLoad.LoadOperation.PUT;
    }

    private String error(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> isExpected(done.result()) ? SUCCESS : WRONG_ANSWER;
            case Refusal refused -> refused.code().toString();
            case Outcome.Unknown _ -> UNKNOWN;
            case Outcome.Redirected _ -> "redirected";
        };
    }

    private boolean isExpected(Result result) {
        if (isPut()) return result instanceof Result.Written;
        return result instanceof Result.Rows found
                && found.rows().size() == 1
                && found.rows().getFirst().value().equals(rows.value());
    }
}
