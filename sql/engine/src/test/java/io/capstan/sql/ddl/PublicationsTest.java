package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `publications.sql` cannot compare with PostgreSQL: other nodes, and tables without
/// isolation.
class PublicationsTest {
    private static final String AVAILABLE = " (id int primary key) with (replication = 'quorum')";

    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute(
                """
                create schema shop; create table keyed (id int primary key, v int); create table loose (id int, v int);
                insert into keyed values (1, 0); insert into loose values (1, 0)
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    loose | create publication q for table loose | 55000
                    loose | create publication q for all tables | 55000
                    loose | alter publication p add tables in schema public | 55000
                    keyed | alter table keyed replica identity nothing | 55000
                    keyed | alter publication p set table keyed where (v > 0) | 42P10
                    """)
    void aPlanAtAnotherNodeLearnsOfAFault(String table, String change, String code) {
        one.execute("create publication p for table keyed");
        var update = two.prepare("update " + table + " set v = v + 1 where id = 1");
        for (int run = 0; run < 3; run++) two.execute(update);
        one.execute(change);
        assertThatExceptionOfType(SqlException.class)
                .isThrownBy(() -> two.execute(update))
                .matches(error -> error.code().equals(code));
    }

    @Test
    void anotherNodeLearnsThatAFaultIsGone() {
        one.execute("create publication p for table loose");
        assertThat(two.outcome("delete from loose")).isEqualTo("55000");
        one.execute("alter table loose replica identity full");
        assertThat(two.outcome("delete from loose")).isEqualTo("DELETE 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void anEarlierTransactionCannotUpdateATableWithAFault(String isolation) {
        two.execute("begin isolation level " + isolation + "; table keyed");
        one.execute("create publication p for all tables");
        var _ = two.outcome("update loose set v = 1");
        var _ = two.outcome("commit");
        assertThat(one.rows("select v from loose")).containsExactly("0");
    }

    @Test
    void aPublicationWaitsForTheWritersOfATableWithoutIdentity() {
        two.execute("begin; update loose set v = 1");
        var creation = one.blockedOutcome("create publication p for all tables");
        assertThat(two.outcome("commit")).isEqualTo("COMMIT");
        assertThat(creation.join()).isEqualTo("CREATE PUBLICATION");
    }

    @Test
    void aPublicationDoesNotDisturbTheWritersOfAKeyedTable() {
        two.execute("begin; update keyed set v = 1");
        one.execute("create publication p for table keyed (id, v) where (id > 0)");
        assertThat(two.outcome("commit")).isEqualTo("COMMIT");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update parts set v = 1",
                "update parts set id = 1 where id = 11",
                "delete from parts where id = 11",
                "insert into parts values (11, 0) on conflict (id) do update set v = 2",
                "merge into parts using (values (11)) s (id) on parts.id = s.id when matched then delete",
                "delete from keyed"
            })
    void onlyThePartitionWithAFaultRefuses(String change) {
        one.execute(
                """
                create table parts (id int primary key, v int references keyed on delete cascade) partition by range (id);
                create table low partition of parts for values from (0) to (10);
                create table high partition of parts default; alter table high replica identity nothing;
                insert into keyed values (0); insert into parts values (2, 0), (11, 1); create publication p for table parts
                """);
        assertThat(one.error(change)).hasMessageContaining("table \"high\" because");
        assertThat(one.outcome("update parts set id = 12 where id = 2")).isEqualTo("UPDATE 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table shop.posts", "tables in schema shop", "all tables"})
    void aTableWithoutTransactionsCannotBePublished(String members) {
        one.execute("create table shop.posts" + AVAILABLE);
        assertThat(one.error("create publication p for " + members))
                .hasMessage(
                        "publication \"p\" cannot include table \"posts\", which has no transactions");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table shop.more" + AVAILABLE,
                "alter table posts set schema shop",
                "alter table shop.scratch set logged",
                "alter publication p add table posts",
                "alter publication p set tables in schema public"
            })
    void aTableWithoutTransactionsCannotEnterAPublication(String change) {
        one.execute("create table posts" + AVAILABLE);
        one.execute("create unlogged table shop.scratch" + AVAILABLE);
        one.execute("create publication p for tables in schema shop");
        assertThat(one.error(change)).hasMessageContaining("which has no transactions");
        assertThat(one.rows("table pg_publication_tables")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"table keyed", "tables in schema public", "all tables"})
    void aPublishedTableKeepsItsTransactions(String members) {
        one.execute("create publication p for " + members);
        assertThat(one.error("alter table keyed set (replication = 'quorum')"))
                .hasMessageContaining("publication \"p\" needs the order of its commits");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table posts" + AVAILABLE,
                "truncate keyed",
                "alter table keyed replica identity nothing"
            })
    void theFirstPublicationIsNotMergedWithAChangeThatHasNotSeenIt(String change) {
        two.execute("begin; " + change);
        one.execute("begin; create table first (); create publication p for all tables; commit");
        assertThat(two.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void aLaterPublicationWaitsForChangesOfTables() {
        one.execute("create publication earlier");
        two.execute("begin; create table posts" + AVAILABLE);
        one.execute("begin; create table first ()");
        var creation = one.blockedOutcome("create publication p for all tables");
        two.execute("commit");
        assertThat(creation.join()).isEqualTo("0A000");
    }

    @Test
    void twoBlocksCannotTakeTheSameName() {
        one.execute("begin; create table first (); create publication p");
        two.execute("begin; create table second ()");
        var creation = two.blockedOutcome("create publication p");
        one.execute("commit");
        assertThat(creation.join()).isEqualTo("40001");
    }

    @Test
    void publicationsWaitForTheirClusterVersion() {
        one.store().setClusterVersion(15);
        assertThat(one.error("create publication p")).hasMessageContaining("cluster version");
    }
}
