package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import java.util.List;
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
        if (change.name() != null)
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "trigger \"%s\" for table \"%s\" does not exist",
                            change.name(),
                            table.name())
                    .withHint("Foreign keys are switched together, with TRIGGER ALL.");
        new Comments(edit)
                .set(
                        ObjectProperty.DISABLED_FOREIGN_KEYS,
                        table.oid(),
                        change.enabled() ? List.of() : keysToDisable());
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
