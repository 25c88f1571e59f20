package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternOrderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "table t order by 1 using ~<~",
                "select distinct a || '' x from t order by x using ~<~ limit 5",
                "select a from t group by a order by max(a) using ~<~",
                "select distinct on (a) a from t order by a using ~<~",
                "table t union table t order by a using ~<~",
                "select unnest(array_agg(a order by a using ~<~)) from t",
                "select a from t order by rank() over (order by a using ~>~) desc"
            })
    void theOperatorsForPatternsIgnoreTheLanguage(String query) {
        var db = new TestDatabase();
        db.execute(
                "create table t (a text collate \"en-x-icu\" primary key); insert into t values ('a'), ('B'); create view v as "
                        + query);
        assertThat(List.of(query, "table v", db.rows("select pg_get_viewdef('v')").getFirst()))
                .map(db::rows)
                .containsOnly(List.of("B", "a"));
    }
}
