package io.capstan.sql.execution;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.expression.Expression;
import java.util.List;
import java.util.stream.IntStream;

/// Join conditions prepared for a hash table: each build key must equal its probe key, and the
/// `residual` conditions must hold. Without keys, every row is a candidate.
public record HashMatch(
        List<Expression> buildKeys, List<Expression> probeKeys, List<Expression> residual) {
    ExplainDescription describe(ExplainDescription operator) {
        String equalities =
                IntStream.range(0, buildKeys.size())
                        .mapToObj(i ->
                                "(" + buildKeys.get(i).sql() + " = " + probeKeys.get(i).sql() + ")")
                        .collect(joining(" AND "));
        return operator.with("Hash Cond", equalities)
                .using(buildKeys)
                .using(probeKeys)
                .withConditions("Join Filter", residual);
    }
}
