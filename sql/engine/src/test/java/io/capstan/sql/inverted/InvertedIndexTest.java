package io.capstan.sql.inverted;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.json.JsonParser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class InvertedIndexTest {
    private final TestDatabase database = new TestDatabase();

    @BeforeEach
    void createTable() {
        database.execute("CREATE TABLE t (id int PRIMARY KEY, tags int[], doc jsonb)");
    }

    private void fill(int rows) {
        database.execute(
                "INSERT INTO t SELECT i, ARRAY[0, -i, i % 2 + 1], jsonb_build_object('n', i) FROM generate_series(1, "
                        + rows
                        + ") i");
        database.execute(
                "CREATE INDEX by_tags ON t USING gin (tags); CREATE INDEX by_doc ON t USING gin (doc)");
    }

    @Test
    void theKeysOfTokensNeverChange() {
        var keys = new TokenKeys(7, 1);
        List<Bytes> tokens =
                new ArrayList<>(
                        new JsonTokens(true)
                                .tokens(SqlType.JSONB, JsonParser.parse("{\"a\": [1.0]}")));
        tokens.addAll(List.of(Bytes.wrap(new byte[] {1, 0}), Bytes.utf8("w".repeat(129))));

        assertThat(keys.keys(tokens).stream().map(key -> key.hex().replace("77".repeat(128), " ")))
                .containsExactly(
                        "000000070101f8f904a90d2ff7fa0000",
                        "0000000701016b610000",
                        "0000000701010100ff0000",
                        "000000070101 000111094490a6edd7d6");
        assertThat(keys.keys(List.of()).iterator().next().hex()).isEqualTo("000000070100");
    }

    @Test
    void conditionsOnSeveralIndexesAreCombined() {
        fill(3);

        assertThat(
                        database.rows(
                                "EXPLAIN (COSTS OFF) SELECT id FROM t WHERE tags && '{1}' OR doc ? 'a'"))
                .containsExactly(
                        "Bitmap Heap Scan on t",
                        "  Recheck Cond: ((tags && '{1}'::integer[]) OR (doc ? 'a'::text))",
                        "  ->  BitmapOr",
                        "        ->  Bitmap Index Scan on by_tags",
                        "              Index Cond: (tags && '{1}'::integer[])",
                        "        ->  Bitmap Index Scan on by_doc",
                        "              Index Cond: (doc ? 'a'::text)");
    }

    @Test
    void longListsGiveTheRowsThatAScanGives() {
        fill(3000);

        assertThat(database.rows("SELECT id FROM t WHERE tags @> '{0,1,-1200}'"))
                .containsExactly("1200");
        assertThat(
                        database.rows(
                                "SELECT count(*) FROM t WHERE tags @> '{0,1}' OR tags @> '{0,-1}'"))
                .containsExactly("1501");
        database.execute("SET capstan.statement_memory = '1MB'");
        assertThat(database.rows("SELECT count(*) FROM t WHERE tags @> '{0}'"))
                .containsExactly("3000");
    }

    @Test
    void writesLeaveExactlyTheEntriesOfTheRows() {
        fill(20);

        database.execute(
                "UPDATE t SET tags = tags[2:], id = id + 100 WHERE id % 3 = 0; UPDATE t SET doc = '{}' WHERE id < 5; DELETE FROM t WHERE id % 4 = 0");

        assertThat(database.rows("CHECK TABLE t")).isEmpty();
    }

    @Test
    void twoSerializableSearchesCannotBothMissTheOthersRow() {
        fill(3);
        TestDatabase other = database.connect();
        database.execute(
                "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT id FROM t WHERE tags @> '{0,7}'");
        other.execute("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT id FROM t WHERE tags @> '{0,8}'");
        database.execute("UPDATE t SET tags = tags || 8 WHERE id = 1");
        other.execute("UPDATE t SET tags = tags || 7 WHERE id = 2; COMMIT");

        assertThat(database.error("COMMIT").state().code()).isEqualTo("40001");
    }

    @Test
    void onlyAClassThatChangesNothingIsAcceptedDuringAnUpgrade() {
        database.store().setClusterVersion(Feature.TABLE_TRAITS.since() - 1);

        assertThat(database.error("CREATE INDEX ON t USING gin (tags)"))
                .hasMessageContaining("cluster version");
        assertThat(database.outcome("CREATE INDEX ON t ((doc ->> 'a') text_pattern_ops)"))
                .isEqualTo("CREATE INDEX");
    }
}
