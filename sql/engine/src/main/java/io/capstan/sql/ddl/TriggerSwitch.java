package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.syntax.AlterAction;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// ALTER TABLE ... DISABLE TRIGGER and ENABLE TRIGGER.
///
/// PostgreSQL enforces foreign keys with triggers, so `DISABLE TRIGGER ALL` is how restores and
/// test fixtures load tables in any order. Writes to the table then skip the checks and actions of
/// the keys that it had at that moment, as a child or as a parent. They still maintain all indexes.
///
/// ENABLE checks no rows: `pg_restore` enables a child before it loads the parent.
record TriggerSwitch(SchemaEdit edit, TableDefinition table) {
    void run(AlterAction.SwitchTriggers change) {
        var firing = TriggerDefinition.Firing.valueOf(change.firing().toUpperCase(Locale.ROOT));
        String name = change.name();
        List<TriggerDefinition> named =
                TriggerDefinition.of(edit.catalog(), table.oid()).stream()
                        .filter(trigger -> name == null || trigger.name().equals(name))
                        .toList();
        if (name != null && named.isEmpty())
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "trigger \"%s\" for table \"%s\" does not exist",
                            name,
                            table.name())
                    .withHint("Foreign keys are switched together, with TRIGGER ALL.");
        edit.requireRightToChange(table);
        for (TriggerDefinition trigger : named) {
            if (edit.leavesChildrenOf(table.oid())) edit.put(trigger.with(firing));
            else setWithCopies(edit, trigger, firing);
        }
        if (change.includesForeignKeys())
            new Comments(edit)
                    .set(
                            ObjectProperty.DISABLED_FOREIGN_KEYS,
                            table.oid(),
                            firing == TriggerDefinition.Firing.ORIGIN
                                    ? List.of()
                                    : keysToDisable());
    }

    static void setWithCopies(
            SchemaEdit edit, TriggerDefinition trigger, TriggerDefinition.Firing firing) {
        edit.put(trigger.with(firing));
        for (TriggerDefinition other : edit.catalog().objects(TriggerDefinition.class))
            if (other.origin() == trigger.oid()) setWithCopies(edit, other, firing);
    }

    private List<String> keysToDisable() {
        List<SqlCatalog.Reference> references = edit.catalog().referencesTo(table.oid());
        // This can leave other tables with orphans, so it takes the right to change those tables.
        references.forEach(reference -> edit.put(reference.child()));
        return Stream.concat(
                        table.foreignKeys().stream(),
                        references.stream().map(SqlCatalog.Reference::key))
                .map(ForeignKey::oid)
                .distinct()
                .map(String::valueOf)
                .toList();
    }
}
