package io.capstan.sql.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeletedDuplicateTest {
    private final TestDatabase db = new TestDatabase();

    @ParameterizedTest
    @CsvSource({
        "repeatable read, 1, 2",
        "repeatable read, 2, 1",
        "serializable, 1, 2",
        "serializable, 2, 1"
    })
    void aDuplicateThatOnlyTheSnapshotHasSkipsNoRow(String level, int id, int code) {
        db.execute(
                "create table t (id int primary key, code int unique); insert into t values (1, 1)");
        db.execute("begin isolation level " + level + "; select from t");
        db.connect().execute("delete from t");
        assertThat(
                        db.outcome(
                                "insert into t values ("
                                        + id
                                        + ", "
                                        + code
                                        + ") on conflict do nothing"))
                .isIn("INSERT 0 1", "40001");
    }
}
