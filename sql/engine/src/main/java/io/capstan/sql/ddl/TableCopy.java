package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableTuning;
import io.capstan.sql.syntax.ColumnDefinition;
import java.util.ArrayList;
import java.util.List;

/// Gives one table the columns, checks, indexes and foreign keys of another, for LIKE, for
/// inheritance and for partitions. Columns correspond by name.
record TableCopy(SchemaEdit edit, TableDefinition source, int targetOid) {
    private TableDefinition target() {
        return edit.table(targetOid);
    }

    /// Adds the column without its default.
    TableColumn addColumn(TableColumn column) {
        TableDefinition target = target();
        TableColumn added =
                NewColumns.column(
                                target.columns(),
                                target.lastColumnNumber() + 1,
                                column.name(),
                                column.type())
                        .withNotNull(column.notNull());
        edit.put(target.with(added));
        return added;
    }

    /// Copies a default or a generation expression. All columns must be there.
    void copyDefault(TableColumn column) {
        ColumnDefault copied =
                column.defaultValue() instanceof ColumnDefault.Generated generated
                        ? new ColumnDefault.Generated(map(generated.expression()))
                        : column.defaultValue();
        edit.put(target().with(target().column(map(column.number())).withDefault(copied)));
    }

    /// The column gets a sequence of its own, with the same options.
    void copyIdentity(TableColumn column, ColumnDefault.Identity identity) {
        int number = map(column.number());
        new NewColumns(edit, targetOid)
                .addIdentity(
                        target().column(number),
                        new ColumnDefinition.Identity(identity.always(), List.of()));
        SequenceDefinition own =
                edit.catalog()
                        .sequence(
                                ((ColumnDefault.Identity) target().column(number).defaultValue())
                                        .sequenceOid());
        SequenceDefinition.Options options =
                edit.catalog().sequence(identity.sequenceOid()).options();
        edit.put(own.withOptions(options).restarted(own.counterId(), options.start()));
    }

    void copyTuning(TableColumn column, String setting) {
        String value =
                TableTuning.ofColumn(edit.catalog(), source.oid(), column.number()).get(setting);
        if (value != null) new Tuning(edit).set(targetOid, map(column.number()), setting, value);
    }

    /// Returns the oid of the copy.
    int copy(CheckConstraint check, PartTraits traits, boolean validated) {
        Constraints.requireFreeName(target(), check.name());
        var copy =
                new CheckConstraint(edit.newId(), check.name(), map(check.condition()), validated);
        edit.put(target().with(copy).with(copy.oid(), traits));
        return copy.oid();
    }

    /// `parentOid` is that of the partitioned index to which the copy belongs, or 0.
    IndexDefinition copy(IndexDefinition index, int parentOid) {
        TableDefinition target = target();
        if (index.isDeclaredPrimary())
            Constraints.requireNoPrimaryKey(target, SqlException.NO_POSITION);
        List<IndexDefinition.Part> parts = map(index.parts());
        PartTraits traits = source.traits().of(index.oid());
        IndexDefinition copy =
                index.copy(
                        edit.newId(),
                        nameFor(index),
                        index.kind(),
                        index.isConstraint() ? edit.newId() : 0,
                        index.isPrimary() ? 0 : new Indexes(edit).newStorageId(target, parts),
                        parts,
                        index.predicate() == null ? null : map(index.predicate()));
        new SpreadKeys(edit).requirePossible(target, copy);
        target =
                target.with(copy)
                        .with(
                                copy.oid(),
                                traits.withColumns(numbers(traits.columns()))
                                        .withParent(parentOid));
        if (index.isDeclaredPrimary())
            for (int number : copy.columns())
                target = target.with(target.column(number).withNotNull(true));
        edit.put(target);
        new Comments(edit)
                .set(
                        ObjectProperty.STORAGE_OPTIONS,
                        copy.oid(),
                        ObjectProperty.STORAGE_OPTIONS.of(edit.catalog(), index.oid()));
        return copy;
    }

    private String nameFor(IndexDefinition index) {
        List<String> labels = new ArrayList<>();
        for (IndexDefinition.Part part : index.parts())
            labels.add(
                    part.expression() == null
                            ? source.column(part.column()).name()
                            : Indexes.label(Parser.parseExpression(part.expression().sql())));
        source.traits()
                .of(index.oid())
                .columns()
                .forEach(number -> labels.add(source.column(number).name()));
        TableDefinition target = target();
        return GeneratedNames.choose(
                target.name(),
                index.isDeclaredPrimary() ? List.of() : GeneratedNames.distinct(labels),
                index.isDeclaredPrimary()
                        ? "pkey"
                        : index.isExclusion() ? "excl" : index.isConstraint() ? "key" : "idx",
                name ->
                        target.constraintOids().containsKey(name)
                                || edit.isNameTaken(target.schemaOid(), name));
    }

    /// The foreign key as the target would have it.
    ForeignKey map(ForeignKey key, int oid, String name) {
        return new ForeignKey(
                oid,
                name,
                numbers(key.columns()),
                key.parentOid(),
                key.parentIndexOid(),
                key.parentColumns(),
                key.onUpdate(),
                key.onDelete(),
                key.matchFull(),
                key.timing(),
                key.validated());
    }

    void copyComment(int objectOid, int column, int copyOid, int copyColumn) {
        for (ObjectComment comment : edit.catalog().commentsOn(objectOid))
            if (comment.column() == column)
                edit.put(new ObjectComment(edit.newId(), copyOid, copyColumn, comment.text()));
    }

    List<IndexDefinition.Part> map(List<IndexDefinition.Part> parts) {
        return parts.stream()
                .map(part ->
                        part.expression() == null
                                ? part.withKey(map(part.column()), null)
                                : part.withKey(0, map(part.expression())))
                .toList();
    }

    StoredExpression map(StoredExpression expression) {
        if (expression.hasWholeRow() && !namesOf(source).equals(namesOf(target())))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot convert whole-row table reference")
                    .withDetail(
                            "A constraint or index uses the whole row of table \""
                                    + source.name()
                                    + "\", and table \""
                                    + target().name()
                                    + "\" has other columns.");
        return new StoredExpression(
                expression.inTable(target().name()).sql(),
                numbers(expression.columns()).stream().sorted().toList(),
                expression.bindings());
    }

    private static List<String> namesOf(TableDefinition table) {
        return table.columns().stream().map(TableColumn::name).toList();
    }

    List<Integer> numbers(List<Integer> ofSource) {
        return ofSource.stream().map(number -> map(number.intValue())).toList();
    }

    int map(int column) {
        return SchemaEdit.requireColumn(target(), source.column(column).name()).number();
    }
}
