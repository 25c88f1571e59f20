package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.ResolvedCall;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Calls set-returning functions for each input row. They advance together, and those that end
/// early give nulls.
///
/// @param ordinalitySlot receives the number of the row, from 1
public record ProjectSet(Operator input, List<SetCall> calls, int ordinalitySlot)
        implements Operator {
    /// A call and the slot of its values.
    public record SetCall(ResolvedCall function, List<Expression> arguments, int slot) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor rows = input.open(execution, demand);
        return new Cursor() {
            private final List<Iterator<? extends @Nullable Object>> sets = new ArrayList<>();
            private long ordinality;

            @Override
            public boolean next() {
                execution.step();
                while (!advanceSets()) {
                    if (!rows.next()) {
                        return false;
                    }
                    startSets();
                }
                execution.set(ordinalitySlot, ++ordinality);
                return true;
            }

            private void startSets() {
                sets.clear();
                ordinality = 0;
                for (SetCall call : calls) {
                    sets.add(
                            call.function()
                                    .rows(
                                            execution.functions(),
                                            Expressions.evaluate(call.arguments(), execution)));
                }
            }

            private boolean advanceSets() {
                boolean any = false;
                for (int i = 0; i < sets.size(); i++) {
                    boolean more = sets.get(i).hasNext();
                    execution.set(calls.get(i).slot(), more ? sets.get(i).next() : null);
                    any |= more;
                }
                return any;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        boolean alone =
                input instanceof SourceOperator.OfValues values && values.slots().size() == 0;
        ExplainDescription description =
                alone
                        ? ExplainDescription.of(
                                "Function Scan on " + calls.getFirst().function().name())
                        : ExplainDescription.of("ProjectSet", input);
        return description.using(
                calls.stream().flatMap(call -> call.arguments().stream()).toList());
    }
}
