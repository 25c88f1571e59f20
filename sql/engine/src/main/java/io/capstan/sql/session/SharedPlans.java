package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.session.setting.ParsedSettings;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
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
/// The first two steps may have happened in other sessions of the node. The session then plans
/// their [template][StatementTemplates] at once.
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
    record Key(String shape, @Nullable List<SqlType> declaredTypes) {}

    private record Note(
            Map<String, String> settings, StatementTemplate template, @Nullable SharedPlan plan) {
        boolean isOutdated() {
            return plan != null && plan.isDropped();
        }

        long sizeBytes() {
            return template.sizeBytes() + (plan == null ? 0 : plan.sizeBytes());
        }
    }

    private final EngineSession session;
    private final SessionContext context;
    private final StatementTemplates ofNode;
    private final SequencedMap<Key, Note> notes = new LinkedHashMap<>(16, 0.75f, true);

    /// The examples of the notes, by their texts.
    private final Map<String, StatementShape> examples = new LinkedHashMap<>();

    private long bytes;
    private @Nullable SqlCatalog catalog;

    SharedPlans(EngineSession session, StatementTemplates ofNode) {
        this.session = session;
        this.ofNode = ofNode;
        context = session.context();
    }

    /// A driver that sends its values as parameters repeats the very text, which needs no lexer
    /// then.
    @Nullable StatementShape shapeOf(String text) {
        StatementShape known = examples.get(text);
        return known != null ? known : StatementShape.of(text);
    }

    /// Null if the statement must be planned as it stands.
    @Nullable PlannedStatement find(StatementShape shape, @Nullable List<SqlType> declaredTypes) {
        var key = new Key(shape.key(), declaredTypes);
        Note note = notes.get(key);
        if (note == null || !fits(note, shape)) note = adopt(key, shape);
        if (note == null || note.plan() == null) return null;
        Object[] constants =
                note.plan().read(note.template().plainValuesOf(shape), context.functions());
        return constants == null
                ? null
                : PlannedStatement.sharing(
                        session, note.plan(), constants, shape.text(), declaredTypes);
    }

    private boolean fits(Note note, StatementShape shape) {
        return !note.isOutdated()
                && note.settings().equals(settings())
                && note.template().fits(shape);
    }

    /// Any of them may decide what a statement is bound to.
    private Map<String, String> settings() {
        return context.settings().snapshot().effective();
    }

    /// Goes on from what the node knows. If this throws, a thread plans the client's text.
    private @Nullable Note adopt(Key key, StatementShape shape) {
        SqlCatalog current = context.statement().catalog();
        StatementTemplates.Key nodeKey = nodeKey(key, current);
        if (nodeKey == null || !mayGrow()) return null;
        StatementTemplate known = ofNode.find(nodeKey).orElse(null);
        if (known == null || !known.fits(shape)) return null;
        forgetUnlessFor(current);
        var template = new StatementTemplate(shape, known.plain(), known.syntax());
        Note note =
                known.syntax() == null ? new Note(settings(), template, null) : plan(key, template);
        keep(key, note);
        return note;
    }

    /// Null for a catalog with temporary objects or uncommitted changes, and for an old one.
    private StatementTemplates.@Nullable Key nodeKey(Key key, SqlCatalog current) {
        if (!current.equals(context.statement().committedCatalog())) return null;
        ParsedSettings settings = context.settings().parsed();
        return new StatementTemplates.Key(
                key,
                context.database().name(),
                current.version(),
                settings.user(),
                settings.searchPath());
    }

    private boolean mayGrow() {
        return !PlanVariants.areOff(context.settings()) && context.accounting().hasAmpleRoom();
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
        if (!mayGrow()) return;
        BitSet plain =
                earlier == null || earlier.isOutdated()
                        ? PlainConstants.of(planned.syntax(), shape)
                        : earlier.template().plain();
        StatementTemplates.Key nodeKey = nodeKey(key, planned.catalog());
        if (!planned.isShareable()
                || planned.parameterTypes().size() + plain.cardinality() > MAX_PARAMETERS) {
            if (nodeKey != null && earlier != null) ofNode.put(nodeKey, null);
            return;
        }
        var template = new StatementTemplate(shape, plain, null);
        Note note = repeats ? tryToPlan(key, template) : new Note(settings(), template, null);
        keep(key, note);
        if (nodeKey != null)
            ofNode.put(nodeKey, hasFailed(note.template(), planned) ? null : note.template());
    }

    /// A plan may fail for a passing reason, which must not keep other sessions from trying.
    private static boolean hasFailed(StatementTemplate template, PlannedStatement planned) {
        return template.plain().isEmpty()
                && !PlainConstants.of(planned.syntax(), template.example()).isEmpty();
    }

    private Note tryToPlan(Key key, StatementTemplate template) {
        try {
            return plan(key, template);
        } catch (SqlException | Suspension _) {
            // The constants have decided something.
            return withOnly(new BitSet(), template);
        }
    }

    /// The note has no plan if some constants cannot be parameters. These are then no longer plain.
    private Note plan(Key key, StatementTemplate template) {
        StatementShape shape = template.example();
        BitSet plain = template.plain();
        List<SqlType> types = template.parameterTypes(key.declaredTypes());
        int ownParameters = types.size() - plain.cardinality();
        Statement syntax =
                template.syntax() != null
                        ? template.syntax()
                        : Parser.parse(shape.withParameters(plain, ownParameters + 1)).getFirst();
        SharedPlan plan =
                PlannedStatement.planToShare(session, syntax, types, shape.text(), ownParameters);
        BitSet readable = template.readableIn(plan);
        if (!readable.equals(plain)) return withOnly(readable, template);
        return plan.plan.isShareable()
                        && !PlannedStatement.needsCatalog(plan.clientsTypes(), plan.plan)
                ? new Note(settings(), new StatementTemplate(shape, plain, syntax), plan)
                : withOnly(new BitSet(), template);
    }

    private Note withOnly(BitSet plain, StatementTemplate template) {
        return new Note(settings(), new StatementTemplate(template.example(), plain, null), null);
    }

    private void keep(Key key, Note note) {
        forget(key);
        notes.put(key, note);
        StatementShape example = note.template().example();
        examples.put(example.text().whole(), example);
        count(note.sizeBytes());
        while (notes.size() > MAX_SHAPES || bytes > MAX_BYTES) forget(notes.firstEntry().getKey());
    }

    /// An outdated plan would keep its whole catalog in memory.
    private void forgetUnlessFor(SqlCatalog current) {
        if (!current.equals(catalog)) forgetAll();
        catalog = current;
    }

    void forgetAll() {
        while (!notes.isEmpty()) forget(notes.firstEntry().getKey());
    }

    private void forget(Key key) {
        Note note = notes.remove(key);
        if (note == null) return;
        examples.remove(note.template().example().text().whole());
        count(-note.sizeBytes());
        if (note.plan() != null) note.plan().drop(context.accounting().variants());
    }

    private void count(long addedBytes) {
        bytes += addedBytes;
        context.accounting().countSharedPlans(bytes);
    }
}
