package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.layout.TicketRange;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;

class SequenceBlocksTest {
    private static final String INSERT = "INSERT INTO carts DEFAULT VALUES RETURNING id";

    private final TestDatabase node = new TestDatabase();
    private final TestDatabase other = node.connect();

    private void createCarts(String id) {
        node.execute(
                "CREATE TABLE carts (id " + id + " PRIMARY KEY) WITH (placement = 'region=eu')");
        other.refreshNode();
    }

    @Test
    void eachNodeHasItsValuesBeforeItsFirstInsert() {
        createCarts("int GENERATED ALWAYS AS IDENTITY");

        assertThat(node.rows("SELECT last_value FROM carts_id_seq")).containsExactly("100000");
        assertThat(other.rows(INSERT)).containsExactly("50001");
        assertThat(node.rows(INSERT + "; SELECT lastval()")).containsExactly("1");
    }

    @Test
    void onlyTheSequencesOfSuchTablesAreReserved() {
        node.execute(
                """
                CREATE TABLE orders (id serial); CREATE SEQUENCE orders_seq INCREMENT 50; CREATE SEQUENCE tickets;
                CREATE SEQUENCE carts_seq; CREATE SEQUENCE pooled INCREMENT 50
                """);
        createCarts("bigint");

        assertThat(node.rows("SELECT sequencename FROM pg_sequences WHERE last_value > 0"))
                .containsExactlyInAnyOrder("carts_seq", "pooled");
    }

    @Test
    void setvalMakesTheValuesOfOtherNodesVoid() {
        createCarts("serial");

        node.execute("SELECT setval('carts_id_seq', 60000)");
        other.refreshNode();

        assertThat(node.rows(INSERT)).containsExactly("60001");
        assertThat(other.rows(INSERT)).containsExactly("110001");
    }

    @Test
    void aCounterWithAnEpochKeepsItsBytes() {
        Bytes row = new SequenceCounter(5, true).encode(9);

        assertThat(row.hex()).isEqualTo("010000000000000005010000000000000009");
        assertThat(SequenceCounter.epoch(row)).isEqualTo(9);
    }

    @Test
    void soDoesARestartOfTheSequence() {
        createCarts("serial");

        node.execute("ALTER SEQUENCE carts_id_seq RESTART 7");

        assertThat(node.rows(INSERT)).containsExactly("7");
        assertThat(other.rows(INSERT)).containsExactly("50007");
    }

    @Test
    void restartsOfNodesLeaveTheLastValuesAlone() {
        createCarts("int GENERATED ALWAYS AS IDENTITY (MAXVALUE 2060)");

        for (int restart = 0; restart < 20; restart++) node.connect().refreshNode();

        assertThat(node.connect().rows(INSERT)).containsExactly("15");
    }

    @Test
    void theBytesOfACounterWithTicketsStayTheSame() {
        var range = new TicketRange(Bytes.utf8("s"), 1, 2, 3, 5, 4);
        assertThat(range.encode().hex())
                .isEqualTo(
                        "01000000000000000401000000000000000001730000000000000001000000000000000200000000000000030000000000000005");
        assertThat(TicketRange.in(range.encode(), range.series())).isEqualTo(range);
    }
}
