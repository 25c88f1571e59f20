package io.capstan.sql.system;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.table.transaction.DatabaseRename;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// `pg_relation_size` and its like: the store's estimate of one replica on disk. An unknown size is
/// NULL, because an error would break psql's `\dt+` and `\l+`.
///
/// A primary key has no entries besides the rows. In a hashed or directory table the entries of all
/// indexes lie among the rows, and count as rows.
final class SizeFunctions {
    private SizeFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.scalar("pg_relation_size(regclass) int8", a -> ofRelation(a, true, false));
        registry.scalar("pg_table_size(regclass) int8", a -> ofRelation(a, true, false));
        registry.scalar("pg_indexes_size(regclass) int8", a -> ofRelation(a, false, true));
        registry.scalar("pg_total_relation_size(regclass) int8", a -> ofRelation(a, true, true));
        registry.scalar("pg_column_size(any) int4", SizeFunctions::ofValue);
        registry.scalar("pg_database_size(name) int8", a -> ofDatabase(session(a), a.text(0)));
        registry.scalar("pg_database_size(oid) int8", SizeFunctions::ofDatabaseWithOid);
        registry.forTypes("name", "oid")
                .scalar("pg_tablespace_size(T) int8", SizeFunctions::ofTablespace);
        registry.scalar(
                "pg_relation_size(regclass, text) int8",
                a -> ofRelation(a, isMainFork(a.text(1)), false));
    }

    /// A value of varying length counts with the four bytes of PostgreSQL's header.
    private static long ofValue(Arguments a) {
        SqlType type = a.type(0).isUnknown() ? SqlType.TEXT : a.type(0);
        return type.length() > 0
                ? type.length()
                : Integer.BYTES
                        + (long) BinaryFormat.encode(type, a.value(0), a.context()).length();
    }

    private static SystemSession session(Arguments a) {
        return a.context().service(SystemSession.class);
    }

    private static @Nullable Long ofRelation(Arguments a, boolean itself, boolean itsIndexes) {
        RelationInfo relation = CatalogObjects.of(a.context()).relation(a.int8(0)).orElse(null);
        if (relation == null) return null;
        if (relation instanceof RelationInfo.Index index && itself)
            return ofStorage(
                    a, index.table().definition(), List.of(index.definition().storageId()));
        if (!(relation instanceof RelationInfo.Table(_, TableDefinition table))) return 0L;
        if (!sharesKeyspace(table))
            return itself ? bytes(a, table, List.of(KeyRange.ALL)) : Long.valueOf(0);
        List<Integer> storageIds = new ArrayList<>();
        if (itself)
            storageIds.addAll(
                    List.of(table.storage().id(), StorageKeys.chunksOf(table.storage().id())));
        if (itsIndexes) table.allIndexes().forEach(index -> storageIds.add(index.storageId()));
        return ofStorage(a, table, storageIds);
    }

    private static boolean sharesKeyspace(TableDefinition table) {
        TableStorage storage = table.storage();
        return storage.keyspace().ordered() && !storage.isKeyValueTable() && !storage.isDirectory();
    }

    private static @Nullable Long ofStorage(
            Arguments a, TableDefinition table, List<Integer> storageIds) {
        if (table.storage().isTemporary())
            return storageIds.stream().mapToLong(session(a)::temporaryBytes).sum();
        List<KeyRange> ranges =
                storageIds.stream().filter(id -> id != 0).map(SizeFunctions::range).toList();
        return ranges.isEmpty() || !sharesKeyspace(table)
                ? Long.valueOf(0)
                : bytes(a, table, ranges);
    }

    private static KeyRange range(int storageId) {
        Bytes prefix = StorageKeys.prefix(storageId);
        return new KeyRange(prefix, prefix.prefixEnd());
    }

    private static @Nullable Long bytes(Arguments a, TableDefinition table, List<KeyRange> ranges) {
        OptionalLong bytes =
                session(a).store().shards().bytes(table.storage().keyspace().name(), ranges);
        return bytes.isPresent() ? bytes.getAsLong() : null;
    }

    private static @Nullable Long ofDatabaseWithOid(Arguments a) {
        return session(a).databases().stream()
                .filter(name -> ServerTables.databaseOid(name) == a.int8(0))
                .findFirst()
                .map(name -> ofDatabase(session(a), name))
                .orElse(null);
    }

    private static @Nullable Long ofDatabase(SystemSession session, String name) {
        if (!session.databases().contains(name)) throw DatabaseRename.undefined(name);
        KvDatabase store = session.store();
        long sum = 0;
        for (Keyspace keyspace : store.keyspacesAtHand()) {
            if (!KeyspaceNames.databaseOf(keyspace.name()).equals(Optional.of(name))) continue;
            OptionalLong bytes = store.shards().bytes(keyspace.name(), List.of(KeyRange.ALL));
            if (bytes.isEmpty()) return null;
            sum += bytes.getAsLong();
        }
        return sum;
    }

    private static @Nullable Long ofTablespace(Arguments a) {
        if (!a.value(0).equals("pg_default") && !a.value(0).equals((long) Oids.DEFAULT_TABLESPACE))
            throw ObjectNames.missing(SqlState.UNDEFINED_OBJECT, "tablespace", a.value(0));
        long sum = 0;
        for (String database : session(a).databases()) {
            Long bytes = ofDatabase(session(a), database);
            if (bytes == null) return null;
            sum += bytes;
        }
        return sum;
    }

    /// There are no maps of free space or visibility.
    private static boolean isMainFork(String fork) {
        if (!fork.matches("main|fsm|vm|init"))
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid fork name");
        return fork.equals("main");
    }
}
