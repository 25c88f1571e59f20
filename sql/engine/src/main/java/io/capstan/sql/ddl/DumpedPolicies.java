package io.capstan.sql.ddl;

import io.capstan.core.consistency.Trait;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.PolicyConstraint;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.TableConstraint;
import java.util.ArrayList;
import java.util.List;

/// Gives a table from a dump the policy that its [PolicyConstraint] names.
///
/// A table without isolation needs its primary key, and takes one row at a time. A dump adds the
/// key after the rows. So such a table stays an ordinary one, with the constraint, until it gets
/// the key; the rewrite for that key then moves its rows.
record DumpedPolicies(SchemaEdit edit) {
    /// The statement with options in place of the constraint, if the table can have them at once.
    Ddl.CreateTable resolve(Ddl.CreateTable create) {
        for (TableConstraint constraint : create.constraints()) {
            if (!(constraint instanceof TableConstraint.Check check)
                    || !PolicyConstraint.NAME.equals(check.name())) continue;
            List<String> texts = PolicyConstraint.options(check.condition().text());
            if (texts.isEmpty()
                    || !new TablePlacement(edit).policyOf(texts).has(Trait.TRANSACTIONS)) continue;
            List<Option> options = new ArrayList<>(create.options());
            options.addAll(parse(texts));
            List<TableConstraint> others =
                    create.constraints().stream().filter(other -> !other.equals(check)).toList();
            return new Ddl.CreateTable(
                    create.name(),
                    create.ifNotExists(),
                    create.persistence(),
                    create.columns(),
                    others,
                    options,
                    create.clauses());
        }
        return create;
    }

    /// Call it after an action of ALTER TABLE, before the storage is updated.
    void applyIfKeyWasAdded(int tableOid) {
        TableDefinition table = edit.table(tableOid);
        if (table.primaryKey().isEmpty()
                || edit.catalogOfStorage().table(tableOid).primaryKey().isPresent()
                || table.storage().isTemporary()) return;
        for (CheckConstraint check : table.checks()) {
            List<String> texts = PolicyConstraint.options(check.condition().sql());
            if (check.name().equals(PolicyConstraint.NAME)
                    && !texts.isEmpty()
                    && standsAlone(table, texts))
                edit.put(
                        table.without(check.oid())
                                .withStorage(
                                        new TablePlacement(edit).place(tableOid, parse(texts))));
        }
    }

    /// Whether nothing has been added meanwhile that needs transactions. A dump adds unique keys in
    /// the order of their names, so some precede the primary key.
    private boolean standsAlone(TableDefinition table, List<String> options) {
        boolean takesIndexes =
                TableOptions.of(options)
                        .stored(edit)
                        .keyspace(edit.database().keyspace())
                        .hasCells();
        return table.allIndexes().stream()
                        .allMatch(index ->
                                index.isPrimary() || (takesIndexes && !index.isCheckedLater()))
                && edit.catalog().referencesTo(table.oid()).isEmpty()
                && table.foreignKeys().isEmpty()
                && table.traits().parentOids().isEmpty()
                && edit.catalog().children(table.oid()).isEmpty();
    }

    static List<Option> parse(List<String> texts) {
        return texts.stream()
                .map(text -> text.split("=", 2))
                .map(parts -> new Option(parts[0], parts[1], List.of(), SqlException.NO_POSITION))
                .toList();
    }
}
