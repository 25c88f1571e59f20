package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.StatementCorpus;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs what real clients sent, in order, on one database.
///
/// The corpus has no repetitions and no parameter values. So the test repeats the few statements
/// that later ones depend on, makes up values, and replaces the oid that table `t` had. It loads
/// 100 accounts instead of 100,000.
@Tag("deep")
class ClientCorpusTest {
    private static final String CAPTURED_OID = "16461";

    private final TestDatabase database = new TestDatabase();
    private final List<String> corpus = StatementCorpus.ofClients();

    @Test
    void everyStatementRunsExceptTheListedOnes() {
        List<String> failures = new ArrayList<>();
        for (int index = 0; index < corpus.size(); index++) {
            String sql = withFewerAccounts(corpus.get(index));
            repeatWhatItNeeds(sql);
            try {
                run(sql, index);
            } catch (SqlException error) {
                failures.add(index + ": " + error.state().code() + " " + error.getMessage());
                database.execute("rollback");
            }
        }
        assertThat(failures).isEmpty();
    }

    private static String withFewerAccounts(String sql) {
        return sql.replace("(1, 100000)", "(1, 100)").replace("72503", "3");
    }

    private void repeatWhatItNeeds(String sql) {
        if (sql.startsWith("insert into pgbench_branches(bid,bbalance) select")) {
            database.execute("truncate pgbench_accounts, pgbench_branches, pgbench_tellers");
        } else if (sql.startsWith("SAVEPOINT")) {
            database.execute("begin");
        } else if (sql.startsWith("SET SESSION CHARACTERISTICS")) {
            database.execute("commit");
        }
    }

    private void run(String sql, int index) {
        if (sql.contains(CAPTURED_OID)) {
            database.execute(
                    sql.replace(
                            CAPTURED_OID, database.rows("select 't'::regclass::oid").getFirst()));
        } else if (sql.contains("$1") && !sql.contains("$$")) {
            PreparedStatement statement = database.prepare(sql);
            // pgbench's foreign keys need rows that exist; the other inserts need new keys.
            int number = sql.contains("pgbench") ? 1 : index;
            database.execute(
                    statement,
                    statement.parameterTypes().stream().map(type -> value(type, number)).toArray());
        } else {
            database.execute(sql);
        }
    }

    private static Object value(SqlType type, long number) {
        if (type.isArray()) {
            return ArrayValue.of(List.of((long) SqlType.INT4.array().oid()));
        }
        return type.isText() ? "off" : number;
    }
}
