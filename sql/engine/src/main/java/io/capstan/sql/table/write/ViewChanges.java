package io.capstan.sql.table.write;

import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.function.RoutineCalls;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes to a view, which its INSTEAD OF triggers carry out.
public final class ViewChanges implements RowChanges {
    /// The triggers of a view, which plans share.
    public static final class Triggers {
        private final ViewDefinition view;
        private final List<BoundTrigger> all;

        public Triggers(CatalogNamespace names, ViewDefinition view) {
            this.view = view;
            all = BoundTrigger.of(names, view);
        }
    }

    private final ViewDefinition view;

    private final RoutineCalls routines;
    private final ChosenTriggers triggers;
    private final List<RowCheck> checks;
    private boolean isInSeries;

    /// Fires the BEFORE STATEMENT triggers. `assigned` has the positions of the columns that an
    /// UPDATE names.
    public ViewChanges(
            Triggers bound,
            WriteOperation operation,
            WriteContext context,
            List<Integer> assigned,
            List<RowCheck> checks) {
        this.view = bound.view;

        this.checks = checks;
        routines = context.functions().routines();
        triggers =
                new ChosenTriggers(
                        bound.all,
                        operation,
                        assigned.stream()
                                .map(position -> view.columns().get(position).name())
                                .toList(),
                        context);
        var _ = context.writes().triggers().beginPart(view.oid(), view.columns().size(), triggers);
    }

    @Override
    public @Nullable Object[] newRow() {
        @Nullable Object[] row = new Object[view.columns().size()];
        Arrays.fill(row, RowMarkers.DEFAULT);
        return row;
    }

    /// The view's own defaults have been applied.
    @Override
    public void complete(@Nullable Object[] row) {
        for (int i = 0; i < row.length; i++) if (RowMarkers.DEFAULT.equals(row[i])) row[i] = null;
    }

    @Override
    public void start(boolean manyInserts) {}

    @Override
    public List<@Nullable RowChange> apply(List<RowChange> changes) {
        List<@Nullable RowChange> done = new ArrayList<>(changes.size());
        for (RowChange change : changes) {
            Runnable fire = () -> done.add(triggers.fireBeforeRow(change, _ -> {}) ? change : null);
            // A check may read what the trigger has inserted.
            if (isInSeries && checks.isEmpty()) fire.run();
            else routines.callTriggers(fire);
            for (RowCheck check : checks) if (done.getLast() != null) check.afterWrite(change);
        }
        return done;
    }

    @Override
    public void inSeries(Runnable work) {
        isInSeries = true;
        try {
            routines.callTriggers(work);
        } finally {
            isInSeries = false;
        }
    }
}
