package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.Publication.Action;
import io.capstan.sql.schema.PublicationSchema;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.type.TypeKind;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a replication stream learns about publications from a stored catalog.
class PublishedTableTest {
    private record NoSession(
            ZoneId timeZone,
            long transactionUnixMicros,
            long statementUnixMicros,
            long clockUnixMicros,
            long randomLong)
            implements FunctionContext {
        @Override
        public void checkInterrupt() {}

        @Override
        public void reserveValue(long bytes) {
            if (bytes > 1 << 20) throw new SqlException(SqlState.OUT_OF_MEMORY, "no room");
        }

        @Override
        public String objectName(TypeKind kind, long oid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long objectId(TypeKind kind, String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> T service(Class<T> type) {
            throw new UnsupportedOperationException();
        }
    }

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTables() {
        db.execute(
                """
                create table t (id int primary key, name text, twice int generated always as (id * 2) stored);
                create table parts (id int, name text) partition by range (id);
                create table part (name text, id int); alter table parts attach partition part default
                """);
    }

    @Test
    void onlyPermanentTablesWithRowsArePublished() {
        db.execute("create unlogged table u (); create materialized view m as table t");
        db.execute("create publication p for all tables");
        assertThat(published("p", "absent"))
                .extracting(each -> each.stored().name())
                .containsExactly("t", "part");
        assertThat(published("p").getFirst().columns())
                .extracting(TableColumn::name)
                .containsExactly("id", "name");
    }

    @Test
    void thePublicationWithTheTopmostTableDecidesColumnsAndRows() {
        db.execute(
                """
                create publication leaf for table part (name) with (publish = 'insert, delete');
                create publication root for table parts (id) where (id > 1) with (publish = 'insert', publish_via_partition_root)
                """);
        PublishedTable table = published("leaf", "root").getFirst();
        assertThat(table.shown().name()).isEqualTo("parts");
        assertThat(table.columns()).extracting(TableColumn::name).containsExactly("id");
        assertThat(table.filters()).containsOnlyKeys(Action.INSERT, Action.DELETE);
        assertThat(filters(table, Action.INSERT)).containsExactly("(id > 1)");
    }

    @Test
    void filtersAreCombinedForEachAction() {
        db.execute(
                """
                create publication a for table t where (id > 5); create publication b for table t where (id < 2);
                create publication c for table t with (publish = 'delete')
                """);
        PublishedTable table = published("c", "b", "a").getFirst();
        assertThat(filters(table, Action.UPDATE)).containsExactly("(id > 5)", "(id < 2)");
        assertThat(filters(table, Action.DELETE)).isEmpty();
        assertThat(filters(table, Action.TRUNCATE)).isEmpty();
    }

    @Test
    void columnListsMustAgree() {
        db.execute(
                """
                create publication a for table t (id); create publication b for table t (name, id);
                create publication c for table t
                """);
        assertThat(published("b", "c")).hasSize(1);
        assertThatThrownBy(() -> published("a", "c"))
                .hasMessageContaining("different column lists for table \"public.t\"");
    }

    @Test
    void aFilterOfAnEarlierCatalogNeedsNoSession() {
        db.execute(
                "create publication a for table t where (upper(name) in ('A', 'B') or twice = 8)");
        SqlCatalog earlier = catalog();
        PublishedTable table = published("a").getFirst();
        db.execute("drop table t");
        Predicate<@Nullable Object[]> filter =
                RowFilter.bind(
                        earlier,
                        table.shown(),
                        Objects.requireNonNull(table.filters().get(Action.INSERT)),
                        new NoSession(ZoneOffset.UTC, 0, 0, 0, 0));
        assertThat(filter.test(new @Nullable Object[] {1L, "b", 2L})).isTrue();
        assertThat(filter.test(new @Nullable Object[] {4L, null, 8L})).isTrue();
        assertThat(filter.test(new @Nullable Object[] {1L, null, 2L})).isFalse();
    }

    @Test
    void aFilterAsksTheReaderForTheMemoryOfItsValues() {
        db.execute("create publication a for table t where (repeat(name, id) <> '')");
        PublishedTable table = published("a").getFirst();
        Predicate<@Nullable Object[]> filter =
                RowFilter.bind(
                        catalog(),
                        table.shown(),
                        Objects.requireNonNull(table.filters().get(Action.INSERT)),
                        new NoSession(ZoneOffset.UTC, 0, 0, 0, 0));
        assertThatThrownBy(() -> filter.test(new @Nullable Object[] {2_000_000L, "b", 2L}))
                .hasMessage("no room");
    }

    @Test
    void onlyTruncationsOfPublishedTablesAreCounted() {
        db.execute("create table child (id int references t); truncate t cascade");
        db.execute("create publication p for table child, parts");
        db.execute("truncate t, parts cascade");
        db.execute("truncate part");
        db.execute(
                "begin; truncate child; rollback; alter table child add r float8 default random()");
        assertThat(List.of("t", "child", "parts", "part"))
                .map(name -> Publication.truncations(catalog(), table(name).oid()))
                .containsExactly(0L, 1L, 1L, 2L);
    }

    @Test
    void anIdentityIsAKeyOrAllColumnsOrNothing() {
        db.execute("alter table part replica identity full");
        assertThat(List.of("t", "part", "parts"))
                .map(name -> ReplicaIdentity.of(catalog(), table(name)))
                .containsExactly(
                        new ReplicaIdentity('d', List.of(1)),
                        new ReplicaIdentity('f', List.of(1, 2)),
                        new ReplicaIdentity('d', List.of()));
    }

    @Test
    void theEntriesKeepTheirBytes() {
        List<CatalogEntry> entries =
                List.of(
                        new Publication(1, "p", false, EnumSet.of(Action.DELETE), true),
                        new PublicationTable(
                                2, 1, 5, List.of(1, 3), new StoredExpression("b", List.of(2))),
                        new PublicationSchema(3, 1, 6));
        List<Bytes> stored = entries.stream().map(CatalogCodec::encode).toList();
        assertThat(stored)
                .map(Bytes::hex)
                .containsExactly(
                        "010151017000010644454c45544501",
                        "01025201050201030101620102",
                        "0103530106");
        assertThat(stored).map(CatalogCodec::decode).isEqualTo(entries);
    }

    private static List<String> filters(PublishedTable table, Action action) {
        return Objects.requireNonNull(table.filters().get(action)).stream()
                .map(StoredExpression::sql)
                .toList();
    }

    private List<PublishedTable> published(String... names) {
        return PublishedTable.in(catalog(), List.of(names));
    }

    private TableDefinition table(String name) {
        return catalog().tables().stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private SqlCatalog catalog() {
        var database =
                new Database(
                        db.store(),
                        "capstan",
                        new CatalogCache(),
                        new Database.LockTimeout(0),
                        () -> 0);
        return database.computeSeparately(database::readCatalog);
    }
}
