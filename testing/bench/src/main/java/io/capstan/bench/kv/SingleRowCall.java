package io.capstan.bench.kv;

import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import java.util.function.Consumer;

/// A put or a get of a random key, outside any transaction.
record SingleRowCall(TableId table, KvLoad load, BenchRows rows) implements BenchCall {
    @Override
    public void start(CapstanClient session, Randomness random, Consumer<String> completed) {
        Bytes key = random.pick(rows.keys());
        Operation request = isPut() ? Requests.put(key, rows.value()) : Requests.get(key);
        session.submit(table, load.level(), load.replicaCount(), request)
                .whenComplete((finished, _) -> completed.accept(error(finished.outcome())));
    }

    private boolean isPut() {
        return load.operation() == KvLoad.LoadOperation.PUT;
    }

    private String error(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> isExpected(done.result()) ? SUCCESS : WRONG_ANSWER;
            case Outcome.Refused refused -> refused.code().toString();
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
