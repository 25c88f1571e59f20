package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.type.Values;
import java.util.List;

/// Evaluates expressions into slots for each row.
public record Compute(Operator input, List<Output> outputs) implements Operator {
    /// An expression and the slot of its value.
    public record Output(Expression value, int slot) {}

    public static Operator of(Operator input, List<Output> outputs) {
        return outputs.isEmpty() ? input : new Compute(input, outputs);
    }

    static List<Expression> values(List<Output> outputs) {
        return outputs.stream().map(Output::value).toList();
    }

    /// Whether a shard can compute them. It declares their slots to the writer.
    static boolean canWrite(List<Output> outputs, ExpressionWriter writer) {
        for (Output output : outputs) {
            if (!writer.canWrite(output.value())) return false;
            writer.declare(output.slot());
        }
        return true;
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return over(input.open(execution, demand), outputs, execution);
    }

    static Cursor over(Cursor rows, List<Output> outputs, Execution execution) {
        if (outputs.isEmpty()) return rows;
        return () -> {
            if (!rows.next()) {
                return false;
            }
            long computedBytes = 0;
            for (Output output : outputs) {
                Object value = output.value().evaluate(execution);
                computedBytes += Values.sizeBytes(value);
                execution.memory().requireFree(computedBytes);
                execution.set(output.slot(), value);
            }
            return true;
        };
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable()
                && outputs.stream().allMatch(output -> Replay.allows(output.value()));
    }

    @Override
    public ExplainDescription describe() {
        return input.describe().using(values(outputs));
    }
}
