package io.capstan.sql.ddl;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Option;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/// ALTER TABLE. The actions take effect in the order in which they are written, except that
/// constraints are dropped first and added last.
///
/// @param table the definition before one action
record TableAlteration(SchemaEdit edit, TableDefinition table) {
    static void run(Ddl.AlterTable alter, SchemaEdit edit) {
        if (PolicyAlteration.handles(alter, edit.protocols())) {
            new PolicyAlteration(edit).run(alter);
            return;
        }
        if (alter.actions().size() == 1
                && alter.actions().getFirst() instanceof AlterAction.SetOwner set) {
            new Owners(edit).setOfRelation(alter, set.owner());
            return;
        }
        if (alterIndex(alter, edit)) return;
        if (edit.relation(alter.name(), alter.ifExists()).isEmpty()) return;
        if (alter.kind() == Ddl.ObjectKind.INDEX)
            throw SchemaEdit.wrongKind(alter.name(), alter.kind());
        if (edit.find(alter.name()).orElseThrow() instanceof ViewDefinition view) {
            alter.actions().forEach(new ViewAlteration(edit, view.oid())::apply);
            return;
        }
        if (alter.kind() == Ddl.ObjectKind.VIEW)
            throw SchemaEdit.wrongKind(alter.name(), alter.kind());
        if (edit.find(alter.name()).orElseThrow() instanceof SequenceDefinition sequence
                && alter.actions().getFirst() instanceof AlterAction.SetLogged set) {
            new Tuning(edit).setLogged(sequence, set.logged());
            return;
        }
        TableDefinition table = edit.requireStored(alter.name());
        MaterializedViews.requireAllowed(alter, table);
        AlterationChecks.require(alter.actions(), table);
        edit.requireNoDeferredChecks(table, "ALTER TABLE");
        refuseChainedConversions(alter.actions());
        if (alter.name().only()) edit.leaveChildrenOf(table.oid());
        alter.actions().forEach(action -> new TypedTables(edit).requireAllowed(table, action));
        RecursiveAlteration recursive = withDescendants(edit, table.oid());
        for (AlterAction action :
                alter.actions().stream()
                        .sorted(Comparator.comparingInt(TableAlteration::rank))
                        .toList()) {
            recursive.apply(action);
            new DumpedPolicies(edit).applyIfKeyWasAdded(table.oid());
            if (!awaitsKey(edit.table(table.oid()))) new StorageUpdate(edit).run();
        }
        if (awaitsKey(edit.table(table.oid()))) new StorageUpdate(edit).run();
    }

    /// An available table cannot be without a primary key, but a later action may add one.
    private static boolean awaitsKey(TableDefinition table) {
        return table.hasCells() && table.primaryKey().isEmpty();
    }

    static RecursiveAlteration withDescendants(SchemaEdit edit, int tableOid) {
        return new RecursiveAlteration(
                edit,
                tableOid,
                (oid, action) -> new TableAlteration(edit, edit.table(oid)).apply(action));
    }

    /// Sets or resets options if the statement names an index, and tells whether it does.
    private static boolean alterIndex(Ddl.AlterTable alter, SchemaEdit edit) {
        if (edit.find(alter.name()).isPresent()) return false;
        Optional<SqlCatalog.TableIndex> found = edit.context().names().findIndex(alter.name());
        if (found.isEmpty()) return false;
        var options = new StorageOptions(edit);
        IndexMethod method = found.get().index().method();
        for (AlterAction action : alter.actions()) {
            switch (action) {
                case AlterAction.SetOptions set ->
                        changeOptions(
                                edit,
                                alter,
                                set.options(),
                                oid -> options.setOnIndex(oid, method, set.options()));
                case AlterAction.ResetOptions reset ->
                        changeOptions(
                                edit,
                                alter,
                                reset.options(),
                                oid -> options.reset(oid, reset.options()));
                case AlterAction.Attach attach when attach.bound() == null ->
                        new Partitions(edit).attachIndex(found.get(), attach.partition());
                default -> throw SchemaEdit.wrongKind(alter.name(), Ddl.ObjectKind.TABLE);
            }
        }
        return true;
    }

    private static void changeOptions(
            SchemaEdit edit, Ddl.AlterTable alter, List<Option> written, IntConsumer change) {
        SqlCatalog.TableIndex index = edit.context().names().findIndex(alter.name()).orElseThrow();
        if (SpreadKeys.isNamedBy(written)) new SpreadKeys(edit).alter(index, change);
        else change.accept(index.index().oid());
    }

    private static int rank(AlterAction action) {
        if (action instanceof AlterAction.DropConstraint) return -1;
        return action instanceof AlterAction.AddConstraint
                        || action instanceof AlterAction.ValidateConstraint
                ? 1
                : 0;
    }

    /// In PostgreSQL every USING sees the original row. Here it would see the converted values.
    private static void refuseChainedConversions(List<AlterAction> actions) {
        Set<String> converted = new TreeSet<>();
        for (AlterAction action : actions) {
            if (!(action instanceof AlterAction.SetType change)) continue;
            if (change.using() != null)
                Exprs.forEach(change.using(), part -> refuseIfAmong(converted, part));
            converted.add(change.column());
        }
    }

    private static void refuseIfAmong(Set<String> converted, Expr part) {
        if (part instanceof Expr.ColumnRef column && converted.contains(column.name()))
            throw SqlException.unsupported(
                            "USING with a column whose type the statement has already changed")
                    .withHint("Change that column last.")
                    .at(column.position());
    }

    private void apply(AlterAction action) {
        switch (action) {
            case AlterAction.AddColumn add -> addColumn(add);
            case AlterAction.DropColumn drop -> dropColumn(drop);
            case AlterAction.RenameColumn rename -> new Renames(edit).renameColumn(table, rename);
            case AlterAction.SetDefault set -> column(set.column()).setDefault(set.value());
            case AlterAction.SetNotNull set -> column(set.column()).setNotNull(set.notNull());
            case AlterAction.SetType set ->
                    new TypeChange(edit, table, SchemaEdit.requireColumn(table, set.column()))
                            .run(
                                    Collations.storable(
                                            edit,
                                            TypeResolver.resolve(
                                                    set.type(),
                                                    set.collation(),
                                                    edit.context().names())),
                                    set.using());
            case AlterAction.AddIdentity add -> column(add.column()).addIdentity(add.identity());
            case AlterAction.SetIdentityOptions set -> column(set.column()).setIdentityOptions(set);
            case AlterAction.DropExpression drop ->
                    column(drop.column()).dropExpression(drop.ifExists());
            case AlterAction.AlterConstraint change ->
                    new KeyConstraints(edit, table).alter(change);
            case AlterAction.Attach attach -> new Partitions(edit).attach(table, attach);
            case AlterAction.Detach detach -> new Partitions(edit).detach(table, detach);
            case AlterAction.Inherit change -> new Parents(edit).alter(table, change);
            case AlterAction.SetTableType set -> new TypedTables(edit).set(table, set.type());
            case AlterAction.SetLogged set -> new Tuning(edit).setLogged(table, set.logged());
            case AlterAction.ClusterOn cluster ->
                    new Tuning(edit).clusterOn(table, cluster.index());
            case AlterAction.ReplicaIdentity identity ->
                    new Tuning(edit).setReplicaIdentity(table, identity);
            case AlterAction.TuneColumn tuning -> new Tuning(edit).tune(table, tuning);
            case AlterAction.ColumnOptions options -> new Tuning(edit).setOptions(table, options);
            case AlterAction.DropIdentity drop ->
                    column(drop.column()).dropIdentity(drop.ifExists());
            case AlterAction.AddConstraint add ->
                    new Constraints(edit, table.oid()).add(add.constraint(), !add.notValid());
            case AlterAction.DropConstraint drop -> dropConstraint(drop);
            case AlterAction.ValidateConstraint validate -> validateConstraint(validate.name());
            case AlterAction.RenameConstraint rename ->
                    new Renames(edit).renameConstraint(table, rename);
            case AlterAction.SetOptions set -> setOptions(set.options());
            case AlterAction.ResetOptions reset -> resetOptions(reset.options());
            case AlterAction.SwitchTriggers change -> new TriggerSwitch(edit, table).run(change);
            case AlterAction.SetRowSecurity set -> new Policies(edit).setSecurity(table, set);
            case AlterAction.SetOwner set -> new Owners(edit).set(table, set.owner());
            case AlterAction.WithoutEffect _ -> {}
        }
    }

    private void setOptions(List<Option> options) {
        if (PolicyAlteration.concernsPolicy(options, edit.protocols())
                || PolicyAlteration.concernsPlacement(options))
            throw SqlException.unsupported("SET (...) together with other actions")
                    .withHint("Change the policy or placement in a statement of its own.");
        // This refuses unknown names, and suggests the nearest option of a policy.
        var _ = new TablePlacement(edit).policyOf(TableOptions.asText(options));
        new StorageOptions(edit).setOnTable(table.oid(), options);
        new SpreadKeys(edit).configureRows(table.oid(), options);
    }

    private void resetOptions(List<Option> options) {
        if (PolicyAlteration.concernsPolicy(options, edit.protocols()))
            throw SqlException.unsupported("RESET of an option of the table's policy")
                    .withHint("Name the value that you want with ALTER TABLE ... SET (...).");
        if (PolicyAlteration.concernsPlacement(options))
            throw SqlException.unsupported("RESET of a placement together with other actions")
                    .withHint("Reset it in a statement of its own.");
        new StorageOptions(edit).reset(table.oid(), options);
        new SpreadKeys(edit).configureRows(table.oid(), options);
    }

    private ColumnAlteration column(String name) {
        return new ColumnAlteration(edit, table, SchemaEdit.requireColumn(table, name));
    }

    private void addColumn(AlterAction.AddColumn add) {
        if (table.column(add.column().name()).isPresent()) {
            edit.failUnless(add.ifNotExists(), duplicateColumn(table, add.column().name()));
            return;
        }
        new NewColumns(edit, table.oid()).add(List.of(add.column()));
        new Constraints(edit, table.oid()).addAll(add.column().constraints());
        TableDefinition widened = edit.table(table.oid());
        new ColumnAlteration(edit, widened, widened.columns().getLast()).fillWithDefault();
    }

    static SqlException duplicateColumn(TableDefinition table, String name) {
        return SqlErrors.of(
                SqlState.DUPLICATE_COLUMN,
                "column \"%s\" of relation \"%s\" already exists",
                name,
                table.name());
    }

    private void dropColumn(AlterAction.DropColumn drop) {
        Optional<TableColumn> column = table.column(drop.column());
        if (column.isEmpty()) {
            edit.failUnless(drop.ifExists(), SchemaEdit.undefinedColumn(table, drop.column()));
            return;
        }
        var removal = new CascadingDrop(edit);
        removal.removeColumn(table, column.get());
        removal.finish(drop.cascade(), CascadingDrop.describe(table, column.get()));
    }

    private void dropConstraint(AlterAction.DropConstraint drop) {
        Integer oid = table.constraintOids().get(drop.name());
        if (oid == null) {
            edit.failUnless(drop.ifExists(), Constraints.undefined(table, drop.name()));
            return;
        }
        var removal = new CascadingDrop(edit);
        table.indexes().stream()
                .filter(index -> index.constraintOid() == oid)
                .findFirst()
                .ifPresentOrElse(
                        index -> removal.removeIndex(table.oid(), index),
                        () -> edit.put(table.without(oid)));
        removal.finish(drop.cascade(), CascadingDrop.describeConstraint(table, drop.name()));
    }

    private void validateConstraint(String name) {
        if (!table.constraintOids().containsKey(name)) throw Constraints.undefined(table, name);
        Stream<TableDefinition> asCheck =
                table.checks().stream()
                        .filter(check -> check.name().equals(name))
                        .map(check -> table.with(check.asValidated()));
        Stream<TableDefinition> asKey =
                table.foreignKeys().stream()
                        .filter(key -> key.name().equals(name))
                        .map(key -> table.with(key.asValidated()));
        edit.put(
                Stream.concat(asCheck, asKey)
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "constraint \"%s\" of relation \"%s\" is not a foreign key"
                                                + " or check constraint",
                                        name,
                                        table.name())));
    }
}
