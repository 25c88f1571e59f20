package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Lets the short unnamed statements of a session share plans, if they differ only in their
/// [PlainConstants].
///
/// | statement | what happens |
/// | --- | --- |
/// | `SELECT v FROM t WHERE id = 7 LIMIT 1` | It is planned as it stands, and its shape is noted. |
/// | `SELECT v FROM t WHERE id = 8 LIMIT 1` | The same, and `… WHERE id = $1 LIMIT 1` is planned too. |
/// | `SELECT v FROM t WHERE id = 9 LIMIT 1` | It runs that plan with 9, and is not even parsed. |
/// | `SELECT v FROM t WHERE id = 9 LIMIT 2` | It is planned as it stands, and replaces the note. |
///
/// Invariant: the client gets no error from the text of a shared plan. Its own text is planned
/// instead, so messages and positions refer to that.
final class SharedPlans {
    /// Beyond either, the shapes that were used longest ago are forgotten.
    private static final int MAX_SHAPES = 128;

    private static final long MAX_BYTES = 2 << 20;

    /// A statement with more parameters and plain constants shares no plan.
    private static final int MAX_PARAMETERS = 128;

    /// `declaredTypes` is null for a statement that must have no parameters.
    private record Key(String shape, @Nullable List<SqlType> declaredTypes) {}

    /// `constants` are those of one statement; others must agree with it in all but the `plain`
    /// ones.
    private record Note(
            Map<String, String> settings,
            List<StatementShape.Constant> constants,
            BitSet plain,
            @Nullable SharedPlan plan,
            long bytes) {
        boolean isOutdated() {
            return plan != null && plan.isDropped();
        }
    }

    private final EngineSession session;
    private final SessionContext context;
    private final SequencedMap<Key, Note> notes = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private @Nullable SqlCatalog catalog;

    SharedPlans(EngineSession session) {
        this.session = session;
        context = session.context();
    }

    /// Null if the statement must be planned as it stands.
    @Nullable PlannedStatement find(StatementShape shape, @Nullable List<SqlType> declaredTypes) {
        Note note = notes.get(new Key(shape.key(), declaredTypes));
        if (note == null || note.plan() == null || !fits(note, shape)) return null;
        List<String> values = new ArrayList<>();
        for (int i = note.plain().nextSetBit(0); i >= 0; i = note.plain().nextSetBit(i + 1))
            values.add(shape.constants().get(i).value());
        Object[] constants = note.plan().read(values, context.functions());
        return constants == null
                ? null
                : PlannedStatement.sharing(
                        session, note.plan(), constants, shape.text(), declaredTypes);
    }

    private boolean fits(Note note, StatementShape shape) {
        if (note.isOutdated() || !note.settings().equals(settings())) return false;
        for (int i = 0; i < note.constants().size(); i++)
            if (!note.plain().get(i)
                    && !shape.constants().get(i).value().equals(note.constants().get(i).value()))
                return false;
        return true;
    }

    /// Any of them may decide what a statement is bound to.
    private Map<String, String> settings() {
        return context.settings().snapshot().effective();
    }

    /// The statement, for which [#find] had no plan, has been planned as it stands.
    void note(
            StatementShape shape, @Nullable List<SqlType> declaredTypes, PlannedStatement planned) {
        forgetUnlessFor(planned.catalog());
        var key = new Key(shape.key(), declaredTypes);
        Note earlier = notes.get(key);
        boolean repeats = earlier != null && fits(earlier, shape);
        if (earlier != null && repeats && earlier.plan() != null) return;
        forget(key);
        BitSet plain =
                earlier == null || earlier.isOutdated()
                        ? PlainConstants.of(planned.syntax(), shape)
                        : earlier.plain();
        if (planned.isShareable()
                && !PlanVariants.areOff(context.settings())
                && planned.parameterTypes().size() + plain.cardinality() <= MAX_PARAMETERS
                && context.accounting().hasAmpleRoom()) {
            SharedPlan plan = repeats ? plan(shape, plain, declaredTypes) : null;
            long size =
                    MemoryAccounting.statementBytes(shape.text().text())
                            + (plan == null ? 0 : plan.sizeBytes());
            notes.put(key, new Note(settings(), shape.constants(), plain, plan, size));
            bytes += size;
        }
        while (notes.size() > MAX_SHAPES || bytes > MAX_BYTES) forget(notes.firstEntry().getKey());
        context.accounting().countSharedPlans(bytes);
    }

    /// Null if some constants cannot be parameters. They are then removed from `plain`.
    private @Nullable SharedPlan plan(
            StatementShape shape, BitSet plain, @Nullable List<SqlType> declaredTypes) {
        List<SqlType> types = new ArrayList<>(declaredTypes == null ? List.of() : declaredTypes);
        while (types.size() < shape.lastParameter()) types.add(SqlType.UNKNOWN);
        int ownParameters = types.size();
        int[] indexes = plain.stream().toArray();
        for (int index : indexes) types.add(typeOf(shape.constants().get(index)));
        try {
            Statement syntax =
                    Parser.parse(shape.withParameters(plain, ownParameters + 1)).getFirst();
            SharedPlan plan =
                    PlannedStatement.planToShare(
                            session, syntax, types, shape.text(), ownParameters);
            for (int i = 0; i < indexes.length; i++)
                if (!SharedPlan.canRead(plan.typeOfConstant(i))) plain.clear(indexes[i]);
            if (plain.cardinality() < indexes.length) return null;
            if (plan.plan.isShareable()) return plan;
        } catch (SqlException | Suspension _) {
            // The constants have decided something.
        }
        plain.clear();
        return null;
    }

    private static SqlType typeOf(StatementShape.Constant constant) {
        return switch (constant.type()) {
            case INT4 -> SqlType.INT4;
            case INT8 -> SqlType.INT8;
            case NUMERIC -> SqlType.NUMERIC;
            case STRING -> SqlType.UNKNOWN;
        };
    }

    /// An outdated plan would keep its whole catalog in memory.
    private void forgetUnlessFor(SqlCatalog current) {
        if (!current.equals(catalog)) forgetAll();
        catalog = current;
    }

    void forgetAll() {
        while (!notes.isEmpty()) forget(notes.firstEntry().getKey());
        context.accounting().countSharedPlans(bytes);
    }

    private void forget(Key key) {
        Note note = notes.remove(key);
        if (note == null) return;
        bytes -= note.bytes();
        if (note.plan() != null) note.plan().drop(context.accounting().variants());
    }
}
