package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.UndoRecord;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The roles of a secure cluster share the outcome of their transaction, wherever its process
/// stops.
class RoleCommitTest extends SimulatedSqlCases implements AccessPolicy, WaitLimit {
    private Roles roles =
            new Roles(
                    List.of(
                            new Role(
                                    "capstan",
                                    true,
                                    Optional.empty(),
                                    List.of(),
                                    List.of(Grant.EVERYTHING))));
    private Runnable afterChange = () -> {};
    private boolean reachesRoles = true;

    private SqlConnection secure(int place) {
        SqlProcess process = startProcess(place);
        process.usePolicy(this);
        return on(process, () -> new SqlConnection(process, "capstan", place, false, _ -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherNodeSettlesWhatAStoppedOneHasLeft(boolean hasCommitted) {
        SqlConnection first = secure(1);
        SqlConnection second = secure(2);
        run(
                first,
                "CREATE TABLE t (id int)",
                "BEGIN",
                "INSERT INTO t VALUES (1)",
                "CREATE ROLE boss SUPERUSER");
        reachesRoles = false;
        if (!hasCommitted)
            afterChange =
                    () -> {
                        first.process().pause(20 * SECOND_NANOS);
                        first.process().client().runtime().sleep(Duration.ofSeconds(1));
                    };
        first.process()
                .startThread(
                        0,
                        () -> {
                            var _ = catchThrowable(() -> first.execute("COMMIT"));
                        },
                        () -> {});
        pass(2);
        reachesRoles = true;
        on(
                second.process(),
                () -> {
                    second.process().settleRoles(UndoRecord.allIn(roles).getFirst(), this);
                    return true;
                });
        pass(25); // The first process goes on.
        assertThat(UndoRecord.allIn(roles)).isEmpty();
        assertThat(roles.find("boss").isPresent()).isEqualTo(hasCommitted);
        assertThat(run(second, "TABLE t")).hasSize(hasCommitted ? 1 : 0);
    }

    @Test
    void aSessionDoesNotPassToALaterUserOfItsName() {
        SqlConnection old = secure(1);
        run(old, "CREATE TABLE t ()");
        change(
                List.of(
                        new RoleChange.Drop("capstan", false),
                        new RoleChange.Create("capstan", true),
                        new RoleChange.AddGrant("capstan", Grant.EVERYTHING)));
        for (String sql : List.of("TABLE public.t", "ALTER ROLE capstan PASSWORD NULL"))
            assertThatThrownBy(() -> run(old, sql)).hasMessageContaining("permission denied");
        run(secure(2), "TABLE t");
    }

    @Override
    public Roles roles() {
        return roles;
    }

    @Override
    public void change(List<RoleChange> changes) {
        apply(changes);
        afterChange.run();
    }

    @Override
    public void settle(List<RoleChange> changes) {
        if (!reachesRoles) throw new SqlException(SqlState.CANNOT_CONNECT_NOW, "cut off");
        apply(changes);
    }

    private void apply(List<RoleChange> changes) {
        var editor = new RoleEditor(roles);
        for (RoleChange change : changes)
            if (editor.apply(change).isPresent())
                throw new SqlException(SqlState.UNDEFINED_OBJECT, "refused");
        roles = RoleTimes.stamped(roles, editor.result(), changes, RoleTimes.latest(roles).next());
    }

    @Override
    public PasswordVerifier verifier(String password) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void auditSchemaChange(String description) {}

    @Override
    public void auditRefusal(String description) {}

    @Override
    public void check() {}

    @Override
    public long lockTimeoutMillis() {
        return 0;
    }
}
