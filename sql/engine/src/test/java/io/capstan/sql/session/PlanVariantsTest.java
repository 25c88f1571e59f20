package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When a prepared statement is planned again for the values of its parameters.
class PlanVariantsTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute(
                """
                create table jobs (id int primary key, state text, owner int);
                insert into jobs select g, case when g < 4 then 'new' else 'done' end, g from generate_series(1, 300) g;
                create index on jobs (owner) where state = 'new';
                analyze
                """);
        db.execute("begin; table jobs");
    }

    @Test
    void aQueryByKeyKeepsItsFirstPlan() {
        var query =
                (PlannedStatement)
                        db.prepare("select * from jobs where id = $1 and state = $2 limit $3");
        assertThat(query.planFor(new Object[] {1L, "new", 1L})).isSameAs(query.currentPlan());
        assertThat(query.planFor(new Object[] {9L, "done", 2L})).isSameAs(query.currentPlan());
    }

    @Test
    void valuesOfOneKindShareAPlan() {
        var query =
                (PlannedStatement)
                        db.prepare("select id from jobs where state = $1 and owner = $2");
        Plan partial = query.planFor(new Object[] {"new", 1L});
        assertThat(query.planFor(new Object[] {"done", 9L})).isNotSameAs(partial);
        assertThat(query.planFor(new Object[] {"new", 2L})).isSameAs(partial);
        assertThat(db.execute(query, "done", 9L).lines()).containsExactly("9");
    }

    @Test
    void aSettingKeepsTheGenericPlan() {
        db.execute("prepare q (int) as select * from jobs where $1 is null or id = $1");
        assertThat(db.rows("explain execute q (1)").getFirst()).startsWith("Key Lookup");
        db.execute("set plan_cache_mode = force_generic_plan");
        assertThat(db.rows("explain execute q (1)").getFirst()).startsWith("Seq Scan");
    }

    @Test
    void aParameterDoesNotMakeAStableValueFixed() {
        db.execute(
                "prepare q (text) as select count(*) from jobs where current_setting('app.every') = $1 or id = 1");
        assertThat(db.rows("set app.every = 'yes'; execute q ('yes')")).containsExactly("300");
        assertThat(db.rows("set app.every = 'no'; execute q ('yes')")).containsExactly("1");
    }
}
