package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionFunctionsTest {
    private final TestDatabase db = new TestDatabase();

    @Test
    void aTransactionKeepsItsNumberAndLaterOnesGetLargerNumbers() {
        db.execute("begin read only");
        assertThat(db.rows("select txid_current_if_assigned() is null")).containsExactly("t");
        long first = number(db);
        long second = number(db.connect());

        assertThat(number(db)).isEqualTo(first).isLessThan(second);
        db.execute("rollback");
        assertThat(number(db)).isGreaterThan(second);
    }

    @Test
    void aSessionWithoutASocketHasNoAddresses() {
        assertThat(
                        db.rows(
                                "select num_nulls(inet_client_addr(), inet_client_port(), inet_server_addr(), inet_server_port())"))
                .containsExactly("4");
    }

    @Test
    void theSizeOfAValueIncludesItsHeader() {
        assertThat(
                        db.rows(
                                "select pg_column_size(1), pg_column_size(now()), pg_column_size('äb'::text)"))
                .containsExactly("4|8|7");
    }

    private static long number(TestDatabase session) {
        return Long.parseLong(session.rows("select txid_current()").getFirst());
    }
}
