package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.BuiltInTrigger;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.CreateTrigger;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// CREATE TRIGGER, with its refusals in PostgreSQL's order. [TriggerUpkeep] copies the trigger to
/// partitions.
final class TriggerCreation {
    private final SchemaEdit edit;
    private final CreateTrigger statement;
    private final TriggerDefinition.Event event;
    private final RelationDefinition relation;

    TriggerCreation(SchemaEdit edit, CreateTrigger statement) {
        this.edit = edit;
        this.statement = statement;
        event =
                new TriggerDefinition.Event(
                        statement.timing().equals("instead")
                                ? TriggerDefinition.Timing.INSTEAD_OF
                                : TriggerDefinition.Timing.valueOf(
                                        statement.timing().toUpperCase(Locale.ROOT)),
                        statement.events().stream()
                                .map(word -> WriteOperation.valueOf(word.toUpperCase(Locale.ROOT)))
                                .toList(),
                        statement.forEachRow());
        if (edit.find(statement.relation()).isEmpty()
                && edit.context().names().findIndex(statement.relation()).isPresent())
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an index", statement.relation().name());
        relation = edit.relation(statement.relation(), false).orElseThrow();
    }

    void run() {
        checkRelation();
        checkEvent();
        statement.transitions().forEach(this::checkTransition);
        if (transition(true) != null && Objects.equals(transition(true), transition(false)))
            throw invalid("OLD TABLE name and NEW TABLE name cannot be the same");
        Expr written = statement.condition();
        var conditions = new TriggerConditions(edit, relation, event);
        StoredExpression condition = written == null ? null : conditions.store(written);
        var action =
                new TriggerDefinition.Action(
                        function(),
                        statement.arguments(),
                        transition(false),
                        transition(true),
                        conditions.usedOids());
        TriggerDefinition replaced = replaced().orElse(null);
        var trigger =
                new TriggerDefinition(
                        replaced == null ? edit.newId() : replaced.oid(),
                        relation.oid(),
                        statement.name(),
                        event,
                        columns(),
                        condition,
                        action,
                        constraint(),
                        TriggerDefinition.Firing.ORIGIN,
                        0);
        edit.put(trigger);
        if (replaced != null)
            TriggerSwitch.setWithCopies(edit, trigger, TriggerDefinition.Firing.ORIGIN);
    }

    private void checkRelation() {
        boolean instead = event.timing() == TriggerDefinition.Timing.INSTEAD_OF;
        if (relation instanceof ViewDefinition) {
            if (!instead && event.forEachRow())
                throw wrongKind("view", "Views cannot have row-level BEFORE or AFTER triggers.");
            if (event.includes(WriteOperation.TRUNCATE))
                throw wrongKind("view", "Views cannot have TRUNCATE triggers.");
            return;
        }
        if (!(relation instanceof TableDefinition table) || !relation.kindName().equals("table"))
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "relation \"%s\" cannot have triggers",
                            relation.name())
                    .withDetail(
                            "This operation is not supported for " + relation.kindName() + "s.");
        if (instead) throw wrongKind("table", "Tables cannot have INSTEAD OF triggers.");
        if (table.isPartitioned() && event.forEachRow() && !statement.transitions().isEmpty())
            throw unsupported("\"" + table.name() + "\" is a partitioned table")
                    .withDetail(
                            "ROW triggers with transition tables are not supported on partitioned tables.");
        if (!table.storage().keyspace().transactional() && !table.hasCells())
            throw SqlException.unsupported("a trigger on a table without isolation")
                    .withDetail("A trigger that fails could not undo the change.");
    }

    private void checkEvent() {
        if (event.forEachRow() && event.includes(WriteOperation.TRUNCATE))
            throw unsupported("TRUNCATE FOR EACH ROW triggers are not supported");
        if (event.timing() != TriggerDefinition.Timing.INSTEAD_OF) return;
        if (!event.forEachRow()) throw unsupported("INSTEAD OF triggers must be FOR EACH ROW");
        if (statement.condition() != null)
            throw unsupported("INSTEAD OF triggers cannot have WHEN conditions");
        if (!statement.columns().isEmpty())
            throw unsupported("INSTEAD OF triggers cannot have column lists");
    }

    private void checkTransition(CreateTrigger.Transition transition) {
        if (!transition.isTable())
            throw unsupported("ROW variable naming in the REFERENCING clause is not supported")
                    .withHint("Use OLD TABLE or NEW TABLE for naming transition tables.");
        if (!(relation instanceof TableDefinition table))
            throw wrongKind("view", "Triggers on views cannot have transition tables.");
        if (event.forEachRow() && !table.traits().parentOids().isEmpty())
            throw unsupported(
                    "ROW triggers with transition tables are not supported on "
                            + (table.isPartition() ? "partitions" : "inheritance children"));
        if (event.timing() != TriggerDefinition.Timing.AFTER)
            throw invalid("transition table name can only be specified for an AFTER trigger");
        if (event.includes(WriteOperation.TRUNCATE))
            throw unsupported("TRUNCATE triggers with transition tables are not supported");
        if (event.operations().size() > 1)
            throw unsupported(
                    "transition tables cannot be specified for triggers with more than one event");
        if (!statement.columns().isEmpty())
            throw unsupported(
                    "transition tables cannot be specified for triggers with column lists");
        if (transition.isNew() && event.includes(WriteOperation.DELETE))
            throw invalid("NEW TABLE can only be specified for an INSERT or UPDATE trigger");
        if (!transition.isNew() && event.includes(WriteOperation.INSERT))
            throw invalid("OLD TABLE can only be specified for a DELETE or UPDATE trigger");
        if (statement.transitions().stream()
                        .filter(other -> other.isNew() == transition.isNew())
                        .count()
                > 1)
            throw invalid(
                    (transition.isNew() ? "NEW" : "OLD")
                            + " TABLE cannot be specified multiple times");
    }

    private @Nullable String transition(boolean isNew) {
        return statement.transitions().stream()
                .filter(each -> each.isNew() == isNew)
                .map(CreateTrigger.Transition::name)
                .findFirst()
                .orElse(null);
    }

    private int function() {
        QualifiedName name = statement.function();
        Optional<BuiltInTrigger> builtIn = BuiltInTrigger.named(name);
        if (builtIn.isPresent()) return builtIn.get().oid();
        SchemaObject found =
                new ObjectLookup(edit)
                        .require(new ObjectName(SchemaObjectKind.ROUTINE, name, List.of(), null));
        if (found instanceof RoutineDefinition routine && routine.isTrigger()) return routine.oid();
        throw invalid("function " + name + " must return type trigger");
    }

    private Optional<TriggerDefinition> replaced() {
        Optional<TriggerDefinition> found =
                TriggerDefinition.of(edit.catalog(), relation.oid()).stream()
                        .filter(other -> other.name().equals(statement.name()))
                        .findFirst();
        if (found.isEmpty()) return found;
        if (!statement.orReplace()) throw duplicate(statement.name(), relation, "already exists");
        if (found.get().origin() != 0)
            throw duplicate(statement.name(), relation, "is an internal or a child trigger");
        if (found.get().constraint() != null)
            throw duplicate(statement.name(), relation, "is a constraint trigger");
        return found;
    }

    static SqlException duplicate(String name, RelationDefinition relation, String state) {
        return SqlErrors.of(
                SqlState.DUPLICATE_OBJECT,
                "trigger \"%s\" for relation \"%s\" %s",
                name,
                relation.name(),
                state);
    }

    private List<Integer> columns() {
        List<Integer> numbers = new ArrayList<>();
        for (String name : statement.columns()) {
            int number =
                    edit.context().names().relation(relation).columns().stream()
                            .filter(column -> !column.hidden() && column.name().equals(name))
                            .findFirst()
                            .orElseThrow(() -> SchemaEdit.undefinedColumn(relation, name))
                            .number();
            if (numbers.contains(number))
                throw SqlErrors.of(
                        SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once", name);
            numbers.add(number);
        }
        return numbers;
    }

    private TriggerDefinition.@Nullable Constraint constraint() {
        CreateTrigger.Constraint written = statement.constraint();
        if (written == null) return null;
        QualifiedName referenced = written.referenced();
        return new TriggerDefinition.Constraint(
                edit.newId(),
                referenced == null ? 0 : edit.relation(referenced, false).orElseThrow().oid(),
                written.deferrable(),
                written.initiallyDeferred());
    }

    private SqlException wrongKind(String kind, String detail) {
        return SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is a %s", relation.name(), kind)
                .withDetail(detail);
    }

    static SqlException unsupported(String message) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
    }

    static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_OBJECT_DEFINITION, message);
    }
}
