package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A trigger of a table or view.
///
/// @param columns the numbers of the columns after UPDATE OF
/// @param condition the one after WHEN; it names columns as `old.a` and `new.a`
/// @param origin for the copy on a partition: the oid of the partitioned table's trigger; else 0
public record TriggerDefinition(
        int oid,
        int relationOid,
        String name,
        Event event,
        List<Integer> columns,
        @Nullable StoredExpression condition,
        Action action,
        @Nullable Constraint constraint,
        Firing firing,
        int origin)
        implements SchemaObject {
    static final int TAG = 45;

    /// When a trigger fires, relative to the change.
    public enum Timing {
        BEFORE,
        AFTER,
        INSTEAD_OF;

        public String keywords() {
            return name().replace('_', ' ');
        }
    }

    /// The values of `session_replication_role` under which a trigger fires.
    public enum Firing {
        ORIGIN,
        REPLICA,
        ALWAYS,
        DISABLED;

        public boolean includes(boolean isReplica) {
            return this == ALWAYS || this == (isReplica ? REPLICA : ORIGIN);
        }
    }

    /// What makes a trigger fire.
    public record Event(Timing timing, List<WriteOperation> operations, boolean forEachRow) {
        public Event {
            operations = operations.stream().sorted().toList();
        }

        public boolean includes(WriteOperation operation) {
            return operations.contains(operation);
        }
    }

    /// The function that a trigger calls, and the names under which that sees the transition
    /// tables.
    ///
    /// @param usedOids the types and functions of the condition
    public record Action(
            int functionOid,
            List<String> arguments,
            @Nullable String oldTable,
            @Nullable String newTable,
            List<Integer> usedOids) {
        public Action {
            arguments = List.copyOf(arguments);
            usedOids = List.copyOf(usedOids);
        }

        public boolean hasTransitionTables() {
            return oldTable != null || newTable != null;
        }
    }

    /// What CREATE CONSTRAINT TRIGGER adds.
    ///
    /// @param referencedOid the table after FROM, or 0
    public record Constraint(
            int oid, int referencedOid, boolean deferrable, boolean initiallyDeferred) {}

    public TriggerDefinition {
        columns = List.copyOf(columns);
    }

    /// The triggers of a relation in the order in which they fire: that of their names.
    public static List<TriggerDefinition> of(SqlCatalog catalog, int relationOid) {
        List<TriggerDefinition> all = catalog.childrenOf(TriggerDefinition.class, relationOid);
        return all.size() < 2
                ? all
                : all.stream().sorted(Comparator.comparing(TriggerDefinition::name)).toList();
    }

    /// Whether a trigger of the view takes the place of the operation.
    public static boolean replaces(SqlCatalog catalog, int viewOid, WriteOperation operation) {
        return of(catalog, viewOid).stream()
                .anyMatch(trigger ->
                        trigger.event.timing == Timing.INSTEAD_OF
                                && trigger.event.includes(operation));
    }

    static TriggerDefinition read(int oid, WireReader in) {
        return new TriggerDefinition(
                oid,
                in.varintAsInt(),
                in.text(),
                new Event(
                        FieldCodec.readConstant(in, Timing.values()),
                        FieldCodec.readList(
                                in, _ -> FieldCodec.readConstant(in, WriteOperation.values())),
                        in.bool()),
                FieldCodec.readNumbers(in),
                FieldCodec.readOptional(in),
                new Action(
                        in.varintAsInt(),
                        FieldCodec.readList(in, WireReader::text),
                        readName(in),
                        readName(in),
                        FieldCodec.readNumbers(in)),
                in.bool()
                        ? new Constraint(in.varintAsInt(), in.varintAsInt(), in.bool(), in.bool())
                        : null,
                FieldCodec.readConstant(in, Firing.values()),
                in.varintAsInt());
    }

    /// No name is empty.
    private static @Nullable String readName(WireReader in) {
        String name = in.text();
        return name.isEmpty() ? null : name;
    }

    @Override
    public void write(WireWriter out) {
        out.varint(relationOid).text(name).text(event.timing.name());
        FieldCodec.writeList(out, event.operations, (_, operation) -> out.text(operation.name()));
        FieldCodec.writeNumbers(out.bool(event.forEachRow), columns);
        FieldCodec.writeOptional(out, condition);
        FieldCodec.writeList(out.varint(action.functionOid), action.arguments, WireWriter::text);
        out.text(Objects.requireNonNullElse(action.oldTable, ""))
                .text(Objects.requireNonNullElse(action.newTable, ""));
        FieldCodec.writeNumbers(out, action.usedOids);
        out.bool(constraint != null);
        if (constraint != null)
            out.varint(constraint.oid)
                    .varint(constraint.referencedOid)
                    .bool(constraint.deferrable)
                    .bool(constraint.initiallyDeferred);
        out.text(firing.name()).varint(origin);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.TRIGGER;
    }

    @Override
    public int parentOid() {
        return relationOid;
    }

    @Override
    public List<Integer> partOids() {
        return constraint == null ? List.of() : List.of(constraint.oid);
    }

    @Override
    public List<Dependency> dependencies() {
        List<Dependency> all = new ArrayList<>();
        if (origin != 0) all.add(new Dependency(origin, 0, Strength.INTERNAL));
        all.add(Dependency.on(action.functionOid));
        action.usedOids.forEach(used -> all.add(Dependency.on(used)));
        usedColumns().forEach(column -> all.add(Dependency.onColumn(relationOid, column)));
        if (constraint != null && constraint.referencedOid != 0)
            all.add(new Dependency(constraint.referencedOid, 0, Strength.AUTOMATIC));
        return all;
    }

    /// The numbers of the columns after UPDATE OF and in the condition.
    public List<Integer> usedColumns() {
        return Stream.concat(
                        columns.stream(),
                        condition == null ? Stream.empty() : condition.columns().stream())
                .distinct()
                .toList();
    }

    @Override
    public TriggerDefinition renamed(int newSchemaOid, String newName) {
        return new TriggerDefinition(
                oid,
                relationOid,
                newName,
                event,
                columns,
                condition,
                action,
                constraint,
                firing,
                origin);
    }

    public TriggerDefinition with(Firing newFiring) {
        return new TriggerDefinition(
                oid,
                relationOid,
                name,
                event,
                columns,
                condition,
                action,
                constraint,
                newFiring,
                origin);
    }

    public TriggerDefinition withCondition(StoredExpression newCondition) {
        return new TriggerDefinition(
                oid,
                relationOid,
                name,
                event,
                columns,
                newCondition,
                action,
                constraint,
                firing,
                origin);
    }
}
