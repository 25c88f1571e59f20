package io.capstan.sql.session;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.type.UnreadValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The plans of one statement for different values of its parameters. The generic plan was made
/// without values. Each plan serves the values for which its [Assumptions] hold.
final class PlanVariants {
    /// With more plans, the one that has not run for longest is dropped.
    private static final int MAX_PLANS = 8;

    private final RowPlan generic;
    private final BoundStatement bound;
    private final SessionContext context;

    /// The last used first.
    private List<RowPlan> plans = new ArrayList<>();

    private RowPlan latest;

    PlanVariants(RowPlan generic, BoundStatement bound, SessionContext context) {
        this.generic = generic;
        this.bound = bound;
        this.context = context;
        latest = generic;
    }

    static boolean areOff(Settings settings) {
        return settings.get("plan_cache_mode").equals("force_generic_plan");
    }

    RowPlan latest() {
        return latest;
    }

    /// Null if these values need a new plan.
    @Nullable RowPlan find(@Nullable Object[] parameters) {
        if (generic.assumptions().isEmpty()) return generic;
        RowPlan found = areOff(context.settings()) ? generic : fitting(read(parameters));
        if (found != null) latest = found;
        return found;
    }

    /// `owner` is the statement, or null if it may never run again. A plan that is not kept counts
    /// as memory of this run.
    RowPlan get(
            @Nullable Object[] parameters,
            @Nullable Object owner,
            Function<@Nullable Object[], Plan> planner) {
        RowPlan found = find(parameters);
        if (found != null) return found;
        var fresh = (RowPlan) planner.apply(read(parameters));
        if (owner == null || !keep(fresh, owner)) {
            context.memory().chargePeak(fresh.sizeBytes());
            latest = generic;
        }
        return fresh;
    }

    private boolean keep(RowPlan fresh, Object owner) {
        VariantMemory memory = context.accounting().variants();
        long fitting = Math.min(MAX_PLANS, memory.limitBytes() / fresh.sizeBytes());
        if (fitting <= 0) return false;
        List<RowPlan> kept =
                Stream.concat(Stream.of(fresh), plans.stream()).limit(fitting).toList();
        memory.charge(owner, this, kept.stream().mapToLong(RowPlan::sizeBytes).sum());
        plans = new ArrayList<>(kept);
        latest = fresh;
        return true;
    }

    void clear() {
        plans.clear();
        latest = generic;
    }

    private @Nullable RowPlan fitting(@Nullable Object[] values) {
        for (int i = 0; i < plans.size(); i++) {
            if (!plans.get(i).assumptions().holdFor(values)) continue;
            RowPlan found = plans.remove(i);
            if (found.isOutdated()) return null;
            plans.addFirst(found);
            return found;
        }
        return generic.assumptions().holdFor(values) ? generic : null;
    }

    private @Nullable Object[] read(@Nullable Object[] parameters) {
        return UnreadValue.readAll(parameters, bound.parameterTypes(), context.functions());
    }
}
