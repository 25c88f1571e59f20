package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the oids of a catalog's entries by other keys. It is immutable. Names and classes are
/// hashed, so the caller checks what it finds by those.
@SuppressWarnings("EnumOrdinal") // The positions are never stored.
final class CatalogIndex {
    /// What a key means.
    enum By {
        CLASS,
        /// Of the entry or of one of its indexes or constraints.
        NAME,
        NAME_IN_SCHEMA,
        /// An index, constraint or other part of the entry.
        PART,
        /// What an object, comment or sequence belongs to.
        OWNER,
        PARENT_TABLE,
        REFERENCED_TABLE,
        /// See [CatalogTypes#linkedOids].
        LINKED_TYPE,
        /// Any other object that the entry names; [#ANY] if it has a text whose bindings are not in
        /// the entry.
        USED_OBJECT,
        /// Only [#ANY]: tables with options or a keyspace of their own.
        POLICY,
        /// Only [#ANY].
        TEMPORARY
    }

    static final int ANY = 0;

    private record Key(By by, int value) {}

    private final List<IntTrie<IntTrie<Integer>>> tries;

    CatalogIndex() {
        this(Collections.nCopies(By.values().length, new IntTrie<>()));
    }

    private CatalogIndex(List<IntTrie<IntTrie<Integer>>> tries) {
        this.tries = tries;
    }

    static int keyOf(Class<?> type) {
        return type.getName().hashCode();
    }

    static int keyOf(int schemaOid, String name) {
        return schemaOid * 0x9E3779B9 + name.hashCode();
    }

    boolean has(By by, int key) {
        return tries.get(by.ordinal()).get(key) != null;
    }

    List<Integer> oids(By by, int key) {
        IntTrie<Integer> found = tries.get(by.ordinal()).get(key);
        return found == null ? List.of() : found.values();
    }

    CatalogIndex with(int oid, @Nullable CatalogEntry old, @Nullable CatalogEntry now) {
        var changed = new CatalogIndex(new ArrayList<>(tries));
        Set<Key> former = keysOf(old);
        for (Key key : keysOf(now)) if (!former.remove(key)) changed.set(key, oid, true);
        for (Key key : former) changed.set(key, oid, false);
        return changed;
    }

    private void set(Key key, int oid, boolean isMember) {
        IntTrie<IntTrie<Integer>> trie = tries.get(key.by().ordinal());
        IntTrie<Integer> oids =
                Objects.requireNonNullElse(trie.get(key.value()), new IntTrie<Integer>())
                        .with(oid, isMember ? oid : null);
        tries.set(key.by().ordinal(), trie.with(key.value(), oids.isEmpty() ? null : oids));
    }

    private static Set<Key> keysOf(@Nullable CatalogEntry entry) {
        Set<Key> keys = new LinkedHashSet<>();
        if (entry == null) return keys;
        keys.add(new Key(By.CLASS, keyOf(entry.getClass())));
        if (SchemaDefinition.isTemporary(entry.oid())) keys.add(new Key(By.TEMPORARY, ANY));
        switch (entry) {
            case SchemaDefinition schema -> addName(0, schema.name(), keys);
            case ObjectComment comment -> keys.add(new Key(By.OWNER, comment.objectOid()));
            case SchemaObject object -> addObject(object, keys);
            case RelationDefinition relation -> addRelation(relation, keys);
        }
        for (int oid : CatalogTypes.linkedOids(entry)) keys.add(new Key(By.LINKED_TYPE, oid));
        for (StoredText text : StoredText.in(entry, SqlCatalog.EMPTY))
            for (int oid : text.listsAllObjects() ? text.bindings().objects() : List.of(ANY))
                keys.add(new Key(By.USED_OBJECT, oid));
        return keys;
    }

    private static void addObject(SchemaObject object, Set<Key> keys) {
        keys.add(new Key(By.CLASS, keyOf(SchemaObject.class)));
        keys.add(new Key(By.OWNER, object.parentOid()));
        addName(object.schemaOid(), object.name(), keys);
        if (object instanceof DomainDefinition domain)
            for (CheckConstraint check : domain.checks())
                addName(domain.schemaOid(), check.name(), keys);
        for (int oid : object.partOids()) keys.add(new Key(By.PART, oid));
        for (SchemaObject.Dependency used : object.dependencies())
            keys.add(new Key(By.USED_OBJECT, used.oid()));
    }

    private static void addRelation(RelationDefinition relation, Set<Key> keys) {
        keys.add(new Key(By.CLASS, keyOf(RelationDefinition.class)));
        addName(relation.schemaOid(), relation.name(), keys);
        for (TableColumn column : CatalogTypes.columnsOf(relation))
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() != 0)
                keys.add(new Key(By.USED_OBJECT, value.sequenceOid()));
            else if (column.defaultValue() instanceof ColumnDefault.Identity identity)
                keys.add(new Key(By.USED_OBJECT, identity.sequenceOid()));
        switch (relation) {
            case TableDefinition table -> addTable(table, keys);
            case ViewDefinition view -> addQuery(view, keys);
            case SequenceDefinition sequence -> {
                if (sequence.owner() != null)
                    keys.add(new Key(By.OWNER, sequence.owner().tableOid()));
            }
        }
    }

    private static void addTable(TableDefinition table, Set<Key> keys) {
        for (IndexDefinition index : table.allIndexes()) {
            keys.add(new Key(By.PART, index.oid()));
            if (!index.isHidden()) addName(table.schemaOid(), index.name(), keys);
        }
        table.constraintOids()
                .forEach((name, oid) -> {
                    keys.add(new Key(By.PART, oid));
                    addName(table.schemaOid(), name, keys);
                });
        for (int oid : table.traits().parentOids()) keys.add(new Key(By.PARENT_TABLE, oid));
        for (ForeignKey key : table.foreignKeys())
            keys.add(new Key(By.REFERENCED_TABLE, key.parentOid()));
        MaterializedQuery.viewOf(table).ifPresent(view -> addQuery(view, keys));
        if (table.storage().hasPolicy()) keys.add(new Key(By.POLICY, ANY));
    }

    private static void addQuery(ViewDefinition view, Set<Key> keys) {
        keys.add(new Key(By.CLASS, keyOf(ViewDefinition.class)));
        for (ViewDefinition.Dependency read : view.dependencies())
            keys.add(new Key(By.USED_OBJECT, read.oid()));
    }

    private static void addName(int schemaOid, String name, Set<Key> keys) {
        keys.add(new Key(By.NAME, name.hashCode()));
        keys.add(new Key(By.NAME_IN_SCHEMA, keyOf(schemaOid, name)));
    }
}
