package io.capstan.sql.binder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The types that parameters get when the client declares none.
class ParameterTypesTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute("create table t (id bigint primary key, name varchar(5), day date)");
    }

    @Test
    void aParameterTakesTheTypeOfItsContext() {
        assertThat(types("select $1 from t where id = $2 and name = $3 and $4 limit $5"))
                .containsExactly("text", "int8", "text", "bool", "int8");
        assertThat(types("select from t where id = any ($1) and day in ($2, $3)"))
                .containsExactly("_int8", "date", "date");
        assertThat(types("select $1 union select day from t where (id, day) > ($2, $3)"))
                .containsExactly("date", "int8", "date");
    }

    @Test
    void anAssignedParameterTakesTheTypeOfItsColumn() {
        assertThat(types("insert into t values ($1, $2, default), (1, null, $3)"))
                .containsExactly("int8", "varchar", "date");
        assertThat(types("insert into t select $1, $2")).containsExactly("int8", "varchar");
        assertThat(types("update t set day = $1 where id = $2")).containsExactly("date", "int8");
    }

    @Test
    void aParameterNeedsExactlyOneType() {
        assertThatThrownBy(() -> types("select $2"))
                .hasMessage("could not determine data type of parameter $1");
        assertThatThrownBy(() -> types("insert into t values ($1, $1)"))
                .hasMessage("inconsistent types deduced for parameter $1");
    }

    private List<String> types(String sql) {
        return db.prepare(sql).parameterTypes().stream().map(SqlType::name).toList();
    }
}
