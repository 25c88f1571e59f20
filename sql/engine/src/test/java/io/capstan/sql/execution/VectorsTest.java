package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeNames;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Vectors in tables and in the catalog. `PgvectorTest` has their expressions.
final class VectorsTest {
    private static final String TABLE =
            """
            create extension vector;
            create table t (id int primary key, e vector(2), h halfvec(2)[], s sparsevec(3), b bit(2));
            insert into t values (1, '[1,2]', '{"[1,2]"}', '{1:1}/3', '10'), (2, array[3, 4], null, '{1:-1}/3', '11')
            """;

    private final TestDatabase db = new TestDatabase();

    @Test
    void theExtensionWaitsUntilEveryNodeKnowsIt() {
        db.store().setClusterVersion(Feature.VECTORS.since() - 1);
        assertThat(db.outcome("create extension vector")).isEqualTo("0A000");
        db.store().setClusterVersion(Feature.VECTORS.since());
        assertThat(db.outcome("create extension vector")).isEqualTo("CREATE EXTENSION");
    }

    @Test
    void withoutTheExtensionItsNamesAreFree() {
        assertThat(db.outcome("select '[1]'::vector")).isEqualTo("42704");
        assertThat(db.outcome("select B'1' <~> B'1'")).isEqualTo("42883");
        db.execute("create domain vector as int[]");
        db.execute("create function l2_norm(vector) returns int return 7");
        assertThat(db.rows("select l2_norm('{1}'::vector)")).containsExactly("7");
        assertThat(db.outcome("create extension vector")).isEqualTo("42710");
    }

    @Test
    void theExtensionHidesNoFunctionOfAUser() {
        db.execute("create function hamming_distance(bit, bit) returns int return 7");
        db.execute("create function l2_distance(int[], int[]) returns int return 8");
        db.execute(
                "create view v as select hamming_distance(B'1', B'1'), l2_distance('{1}', '{1}')");
        db.execute("create extension vector");
        assertThat(db.connect().rows("table v")).containsExactly("7|8");
        assertThat(db.rows("select hamming_distance(B'1', B'1'), l2_distance(array[1], array[1])"))
                .containsExactly("7|8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set e = '[1]'",
                "update t set e = e || e",
                "update t set h = '{[1]}'",
                "update t set s = '{}/4'",
                "alter table t alter e type halfvec(3)",
                "create domain d as vector(2); select '[1]'::d"
            })
    void aValueMustHaveTheDeclaredDimensions(String statement) {
        db.execute(TABLE);
        assertThat(db.connect().error(statement))
                .hasMessageMatching("expected . dimensions, not .");
    }

    @Test
    void theCatalogShowsTheDimensions() {
        db.execute(TABLE);
        assertThat(
                        db.rows(
                                "select format_type(atttypid, atttypmod), atttypmod from pg_attribute where attrelid = 't'::regclass and attnum between 2 and 4 order by attnum"))
                .containsExactly("vector(2)|2", "halfvec(2)[]|2", "sparsevec(3)|3");
    }

    @Test
    void aViewKeepsItsDimensionsWhenTheExtensionMoves() {
        db.execute(TABLE);
        db.execute("create view v as select e::halfvec(2) <+> '[1,1]' d from t where id = 2");
        db.execute("create schema ai; alter extension vector set schema ai");
        assertThat(db.rows("select pg_get_viewdef('v')").getFirst()).contains("::ai.halfvec(2) ");
        assertThat(db.connect().rows("table v")).containsExactly("5");
    }

    @Test
    void theSettingsOfPgvectorAreAccepted() {
        db.execute("set hnsw.ef_search = 100; set ivfflat.iterative_scan = relaxed_order");
        assertThat(db.rows("show hnsw.ef_search")).containsExactly("100");
        assertThat(db.outcome("set ivfflat.probes = 0")).isEqualTo("22023");
    }

    @Test
    void aBTreeFindsAndOrdersVectors() {
        db.execute(TABLE);
        db.execute("create unique index on t (s); set enable_seqscan = off");
        String query = "select id from t where s < '{1:2}/3' order by s";
        assertThat(db.rows("explain " + query)).anyMatch(line -> line.contains("Index Cond"));
        assertThat(db.rows(query)).containsExactly("2", "1");
        assertThat(db.outcome("update t set s = '{}/3'")).isEqualTo("23505");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "e <-> '[1,1]'",
                "e <#> '[1,1]'",
                "e::halfvec(2) <=> '[1,1]'",
                "s <+> '{}/3'",
                "b <~> '11'",
                "binary_quantize(e) <%> '11'",
                "1 - cosine_distance(subvector(e, 1, 1), '[1]') desc"
            })
    void theShardsKeepTheNearestRows(String order) {
        db.execute(TABLE);
        assertThat(
                        db.rows(
                                "explain select id from t where e <> '[0,0]' order by "
                                        + order
                                        + " limit 1"))
                .anyMatch(line -> line.matches(".*At Shards: filter .*, top-N sort"));
    }

    @Test
    void aUsersFunctionWithTheNameOfADistanceStaysInTheSession() {
        db.execute(TABLE);
        db.execute(
                "create function hamming_distance(bit, bit) returns float8 immutable language plpgsql as 'begin return 1; end'");
        assertThat(db.rows("explain select id from t order by hamming_distance(b, '11') limit 1"))
                .noneMatch(line -> line.contains("top-N sort"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1536, 16_000})
    void vectorsCountTowardsTheMemoryOfAStatement(int dimensions) {
        db.execute("create extension vector; set capstan.statement_memory = '1MB'");
        String query =
                "select cardinality(array_agg(array_fill(i, '{%s}')::vector)) from generate_series(1, %s) i";
        assertThat(db.outcome(query.formatted(dimensions, 2))).isEqualTo("SELECT 1");
        assertThat(db.outcome(query.formatted(dimensions, 300_000 / dimensions)))
                .isEqualTo("53200");
    }

    @Test
    void vectorsSurviveASortOnDisk() {
        var spilling = new TestDatabase(new FilesInMemory());
        spilling.execute(
                "create extension vector; create table t as select array_fill(n / 7.0, '{64}')::vector e from generate_series(1, 600) n");
        String query =
                "select e, e::halfvec, array[e::sparsevec] from t order by e <-> array_fill(40.01, '{64}')::vector";
        List<String> inMemory = spilling.rows(query);
        spilling.execute("set capstan.statement_memory = '300kB'");
        assertThat(spilling.rows(query)).isEqualTo(inMemory);
    }

    @Test
    void aSparseVectorGetsNoMoreEntriesThanItsTextMayHave() {
        db.execute("create extension vector");
        assertThat(db.outcome("select array_fill(1, '{16001}')::sparsevec")).isEqualTo("54000");
    }

    /// The SQLSTATEs are those of pgvector.
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    vector,    00000000, 22000
                    vector,    3e810000, 54000
                    vector,    00010001 3f800000, 22000
                    vector,    00010000 7fc00000, 22000
                    vector,    00020000 3f800000, 08P01
                    vector,    00010000 3f800000 00, 22P03
                    halfvec,   00010000 fc00, 22000
                    sparsevec, 00000003 ffffffff 00000000, 22000
                    sparsevec, 00000003 00000004 00000000, 54000
                    sparsevec, 00000003 00000001 00000000 00000003 3f800000, 22000
                    sparsevec, 00000003 00000001 00000000 00000001 00000000, 22000
                    sparsevec, 00000003 00000002 00000000 00000001 00000000 3f800000 3f800000, 22000
                    """)
    void aMalformedBinaryValueIsRefused(String typeName, String hex, String code) {
        SqlType type = TypeNames.ofExtension(typeName).orElseThrow();
        Bytes bytes = Bytes.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
        assertThatThrownBy(() -> BinaryFormat.decode(type, bytes, TypeContext.UTC))
                .isInstanceOfSatisfying(
                        SqlException.class, error -> assertThat(error.code()).isEqualTo(code));
    }
}
