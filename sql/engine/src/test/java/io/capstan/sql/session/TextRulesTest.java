package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextRulesTest {
    @Test
    void anOldDatabaseKeepsTheResultsThatItsIndexesHold() {
        var db = new TestDatabase();
        db.store().setClusterVersion(14);
        db.execute(
                "create table t (a text collate \"C\"); create index i on t (a) where a ilike 'ä'; insert into t values ('Ä')");
        db.store().setClusterVersion(15);
        String query = "select count(*) from t where a ilike 'ä'";
        String change = "alter database capstan set capstan.earlier_rules = off";
        assertThat(db.rows(query)).containsExactly("1");
        assertThat(db.outcome(change)).isEqualTo("55000");
        db.execute(
                "begin; drop index i; "
                        + change
                        + "; create index i on t (a) where a ilike 'ä'; commit");
        assertThat(db.rows("set enable_seqscan = off; " + query)).containsExactly("0");
    }
}
