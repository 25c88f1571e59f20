package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.plan.Estimates;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.UnreadValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is known of a statement once all its parts are bound. Its plans and expressions run only in
/// executions that it starts.
public final class BoundStatement {
    private final List<Need> needs;
    private final List<Integer> namedOids;
    private final List<FunctionDefinition> builtIns;
    private final List<Expression> drawnSequences;
    private final List<InlinedFunctions.Permission> permissions;
    private final List<PolicyBinder.Key> policyKeys;
    private final List<SqlType> parameterTypes;
    private final List<Relation> relations;
    private final List<Relation> lockedTables;
    private final boolean isVolatile;
    private final boolean hasOrderBy;
    private final boolean namesUserTypes;
    private final WritesInWith modifications;
    private final int slotCount;
    private final long planBytes;
    private final CalledFunctions called;
    private final Estimates estimates;
    private @Nullable Object proofOfNeeds;

    BoundStatement(
            List<SqlType> parameterTypes,
            List<Relation> relations,
            List<Relation> lockedTables,
            boolean isVolatile,
            boolean hasOrderBy,
            WritesInWith modifications,
            int slotCount,
            long planBytes,
            List<Need> needs,
            List<Integer> namedOids,
            List<FunctionDefinition> builtIns,
            List<Expression> drawnSequences,
            List<InlinedFunctions.Permission> permissions,
            List<PolicyBinder.Key> policyKeys,
            CalledFunctions called,
            boolean namesUserTypes,
            Estimates estimates) {
        this.namesUserTypes = namesUserTypes;
        this.called = called;
        this.estimates = estimates;
        this.needs = needs;
        this.namedOids = namedOids;
        this.builtIns = builtIns;
        this.drawnSequences = drawnSequences;
        this.permissions = permissions;
        this.planBytes = planBytes;
        this.policyKeys = policyKeys;
        this.parameterTypes = parameterTypes;
        this.relations = relations;
        this.lockedTables = lockedTables;
        this.isVolatile = isVolatile;
        this.hasOrderBy = hasOrderBy;
        this.modifications = modifications;
        this.slotCount = slotCount;
    }

    public List<SqlType> parameterTypes() {
        return parameterTypes;
    }

    public Estimates estimates() {
        return estimates;
    }

    /// The relations in its FROM clauses, also those behind views.
    public List<Relation> relations() {
        return relations;
    }

    public boolean usesUserTypes() {
        return namesUserTypes || parameterTypes.stream().anyMatch(type -> type.userType() != null);
    }

    /// Whether it contains FOR UPDATE or FOR SHARE.
    public boolean locksRows() {
        return !lockedTables.isEmpty();
    }

    /// The tables to which FOR UPDATE or FOR SHARE applies.
    public List<Relation> lockedTables() {
        return lockedTables;
    }

    /// Whether it calls a volatile function or locks rows.
    public boolean isVolatile() {
        return isVolatile;
    }

    /// Whether its client may rely on the order of its rows. A view, a subquery or a function can
    /// give that order too.
    public boolean mayOrderRows() {
        return hasOrderBy
                || callsRoutines()
                || builtIns.stream().anyMatch(each -> each.kind() == FunctionKind.SET_RETURNING);
    }

    public boolean callsRoutines() {
        return called.routines();
    }

    public List<FunctionDefinition> builtIns() {
        return builtIns;
    }

    /// The arguments of its calls of `nextval`.
    public List<Expression> drawnSequences() {
        return drawnSequences;
    }

    public CalledFunctions called() {
        return called;
    }

    /// Whether it calls a user's routine that may write.
    public boolean callsVolatileRoutines() {
        return called.volatileRoutines();
    }

    /// Whether its WITH clause contains INSERT, UPDATE or DELETE.
    public boolean modifies() {
        return !modifications.isEmpty();
    }

    public WritesInWith modifications() {
        return modifications;
    }

    /// Such a statement may run in a read-only transaction.
    public boolean writesOnlyTemporaryTables() {
        for (Need each : needs)
            if (each.writesOrLocks() && !SchemaDefinition.isTemporary(each.relation().oid()))
                return false;
        return true;
    }

    /// The privileges for all relations that it reads or writes.
    public List<Need> needs() {
        return needs;
    }

    public void requirePrivileges(StatementContext context) {
        if (!namedOids.isEmpty() || !permissions.isEmpty())
            requireNamedObjects((PlanningContext) context);
        if (!needs.isEmpty()) proofOfNeeds = context.requireAll(needs, proofOfNeeds);
        if (!builtIns.isEmpty() && context instanceof PlanningContext session)
            builtIns.forEach(session::requireExecute);
    }

    private void requireNamedObjects(PlanningContext context) {
        for (int oid : namedOids) context.requireUsageFor(oid);
        for (InlinedFunctions.Permission each : permissions)
            if (each.wasHeld()) context.requireExecute(each.routineOid());
    }

    /// An estimate of the memory that its plan takes.
    public long planBytes() {
        return planBytes;
    }

    /// Whether it was bound for other policies of row-level security, or other rights to its
    /// functions.
    public boolean hasOtherRights(PlanningContext context) {
        if (permissions.isEmpty() && policyKeys.isEmpty()) return false;
        for (InlinedFunctions.Permission each : permissions)
            if (each.hasChanged(context)) return true;
        for (PolicyBinder.Key key : policyKeys)
            if (!key.value().equals(context.policyKey(key.tableOid()))) return true;
        return false;
    }

    /// Begins one run, and carries out the modifications of WITH that are not postponed.
    public Execution start(StatementContext context, @Nullable Object[] parameters) {
        requirePrivileges(context);
        var execution =
                new Execution(
                        context,
                        UnreadValue.readAll(parameters, parameterTypes, context.functions()),
                        slotCount);
        if (called.unbatchable()) execution.goRowByRow();
        modifications.runEarly(execution);
        return execution;
    }
}
