package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.parser.SqlShape;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After a stray quote in a line of a plan, its constants would look like names and be kept.
class PlanConstantsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 1 from t having max(v || 'LONG') > 'canary'",
                "select 1 from t left join (select 'x' as \"it's\") s on v > 'a' where coalesce(s.\"it's\", v) > 'canary'",
                "select 1 from t a full join t b using (\"it's\") where \"it's\" > 'canary'",
                "select 1 from (t a join t b using (\"it's\")), lateral (select 1) c where \"it's\" > 'canary'",
                "select v || v as \"it's\" from t order by 1, v || 'canary'",
                "select distinct on (1, 2) v || v as \"it's\", max(v || 'canary') from t group by v",
                "select 1 from t where \"f's\"(v) > 'canary'"
            })
    void noConstantIsLeft(String query) {
        var db = new TestDatabase();
        db.execute("create table t (v text, \"it's\" text)");
        db.execute(
                "create function \"f's\"(text) returns text language plpgsql as 'begin return $1; end'");
        List<String> plan = db.rows("explain " + query.replace("LONG", "x".repeat(300)));
        assertThat(plan).anyMatch(line -> line.contains("canary"));
        assertThat(plan.stream().map(SqlShape::ofExpression))
                .noneMatch(line -> line.contains("canary"));
    }
}
