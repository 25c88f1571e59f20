package io.capstan.sql.execution;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Join conditions prepared for a hash table: each build key must equal its probe key, and the
/// `residual` conditions must hold. Without keys, every row is a candidate.
public record HashMatch(
        List<Expression> buildKeys, List<Expression> probeKeys, List<Expression> residual) {
    /// The hash key of the current row of the probing side.
    List<@Nullable Object> probeKey(Execution execution) {
        return key(probeKeys, Expressions.evaluate(probeKeys, execution));
    }

    /// The hash key of these values of the build keys.
    List<@Nullable Object> buildKey(@Nullable Object[] values) {
        return key(buildKeys, values);
    }

    /// A null stays one, because it matches nothing.
    private static List<@Nullable Object> key(List<Expression> keys, @Nullable Object[] values) {
        List<@Nullable Object> key = Expressions.hashKey(keys, values);
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) {
                key.set(i, null);
            }
        }
        return key;
    }

    ExplainDescription describe(ExplainDescription operator) {
        return describe("Hash Cond", operator);
    }

    ExplainDescription describe(String label, ExplainDescription operator) {
        String equalities =
                IntStream.range(0, buildKeys.size())
                        .mapToObj(i ->
                                "(" + buildKeys.get(i).sql() + " = " + probeKeys.get(i).sql() + ")")
                        .collect(joining(" AND "));
        return operator.with(label, equalities)
                .using(buildKeys)
                .using(probeKeys)
                .withConditions("Join Filter", residual);
    }

    boolean isReplayable() {
        return Replay.allowsAll(buildKeys)
                && Replay.allowsAll(probeKeys)
                && Replay.allowsAll(residual);
    }
}
