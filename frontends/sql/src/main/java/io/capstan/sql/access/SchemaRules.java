package io.capstan.sql.access;

import static io.capstan.core.access.Privilege.ADMINISTER;
import static io.capstan.core.access.Privilege.CREATE;
import static io.capstan.core.access.Privilege.READ;
import static io.capstan.core.access.Privilege.WRITE;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The grants that a schema change needs: first for what the statement names, then for each entry
/// of the catalog that it turns out to change, as with CASCADE.
///
/// @param before the names when the statement began
record SchemaRules(GrantNames before) {
    List<Grant> forStatement(Ddl statement) {
        return switch (statement) {
            case Ddl.CreateTable create -> create(before.ofNew(create.name()));
            case Ddl.CreateTableAs create -> create(before.ofNew(create.name()));
            case Ddl.CreateView create -> create(before.ofNew(create.name()));
            case Ddl.CreateSequence create -> create(before.ofNew(create.name()));
            case Ddl.CreateSchema create -> create(before.ofSchema(create.name()));
            case Ddl.CreateDatabase create -> create(GrantNames.allIn(create.name()));
            case Ddl.CreateIndex create -> administer(create.table());
            case Ddl.AlterTable alter -> administer(alter.name());
            case Ddl.AlterSequence alter -> administer(alter.name());
            case Ddl.CommentOnColumn comment -> administer(comment.table());
            case Ddl.CommentOnConstraint comment -> administer(comment.table());
            case Ddl.Comment comment -> administer(comment.kind(), List.of(comment.name()));
            case Ddl.Rename rename when rename.kind() == Ddl.ObjectKind.DATABASE ->
                    List.of(
                            Grant.on(ADMINISTER, GrantNames.allIn(rename.name().name())),
                            Grant.on(CREATE, GrantNames.allIn(rename.newName())));
            case Ddl.Rename rename -> administer(rename.kind(), List.of(rename.name()));
            case Ddl.Drop drop -> administer(drop.kind(), drop.names());
            case Ddl.Reindex reindex when reindex.kind() == Ddl.ObjectKind.DATABASE ->
                    List.of(Grant.on(ADMINISTER, GrantNames.allIn(before.database())));
            case Ddl.Reindex reindex -> administer(reindex.kind(), List.of(reindex.name()));
            case Ddl.Open _ -> List.of();
            case Ddl.Truncate truncate -> administer(Ddl.ObjectKind.TABLE, truncate.tables());
        };
    }

    List<Grant> forRemoval(int oid) {
        return onExisting(oid, ADMINISTER);
    }

    List<Grant> forEdit(CatalogEntry entry, GrantNames now) {
        List<Grant> needed = new ArrayList<>(forRemoval(entry.oid()));
        Optional<String> name = now.ofEntry(entry);
        if (name.isPresent() && !name.equals(oldName(entry.oid())))
            needed.addAll(create(name.get()));
        if (entry instanceof TableDefinition table) {
            // A foreign key reveals the parent's keys, and keeps others from deleting them.
            for (ForeignKey key : table.foreignKeys())
                if (isNew(key)) needed.addAll(onExisting(key.parentOid(), READ, WRITE));
            // Inserts draw from a default's sequence without a further check.
            for (int oid : newDefaultSequences(table)) needed.addAll(onExisting(oid, WRITE));
        }
        return needed;
    }

    private List<Integer> newDefaultSequences(TableDefinition table) {
        List<Integer> oids = defaultSequences(table);
        if (before.names().catalog().entry(table.oid()).orElse(null) instanceof TableDefinition old)
            oids.removeAll(defaultSequences(old));
        return oids;
    }

    private static List<Integer> defaultSequences(TableDefinition table) {
        List<Integer> oids = new ArrayList<>();
        for (TableColumn column : table.columns())
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() != 0) oids.add(value.sequenceOid());
        return oids;
    }

    /// None for an entry that the statement itself creates.
    private List<Grant> onExisting(int oid, Privilege... privileges) {
        return oldName(oid).stream()
                .flatMap(name -> Stream.of(privileges).map(each -> Grant.on(each, name)))
                .toList();
    }

    private boolean isNew(ForeignKey key) {
        return before.names().catalog().referencesTo(key.parentOid()).stream()
                .noneMatch(known -> known.key().oid() == key.oid());
    }

    private Optional<String> oldName(int oid) {
        return before.names().catalog().entry(oid).flatMap(before::ofEntry);
    }

    private static List<Grant> create(String name) {
        return List.of(Grant.on(CREATE, name));
    }

    private List<Grant> administer(QualifiedName name) {
        return administer(Ddl.ObjectKind.TABLE, List.of(name));
    }

    private List<Grant> administer(Ddl.ObjectKind kind, List<QualifiedName> names) {
        return names.stream()
                .flatMap(name ->
                        switch (kind) {
                            case TABLE, INDEX, VIEW, MATERIALIZED_VIEW, SEQUENCE ->
                                    before.ofExisting(name).stream();
                            case SCHEMA -> Stream.of(before.ofSchema(name.name()));
                            case DATABASE -> Stream.of(GrantNames.allIn(name.name()));
                        })
                .map(name -> Grant.on(ADMINISTER, name))
                .toList();
    }
}
