package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.RoleCodec;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.kernel.roles.RoleLimits;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.UndoRecord;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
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
    private List<RoleChange> notYetCopied = List.of();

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

    @Override
    public void catchUp(WaitLimit limit) {
        if (!notYetCopied.isEmpty()) apply(notYetCopied, Fields.NONE);
        notYetCopied = List.of();
    }

    @Test
    void aRevocationFollowsAGrantThroughAnotherNode() {
        SqlConnection session = secure(1);
        run(session, "CREATE ROLE staff", "CREATE USER ann");
        notYetCopied = List.of(new RoleChange.AddMembership("ann", "staff"));
        run(session, "REVOKE staff FROM ann");
        catchUp(this);
        assertThat(roles.find("ann").orElseThrow().memberOf()).isEmpty();
    }

    @Test
    void aSessionDoesNotPassToALaterUserOfItsName() {
        SqlConnection old = secure(1);
        run(old, "CREATE TABLE t ()");
        change(
                List.of(
                        new RoleChange.Drop("capstan", false),
                        new RoleChange.Create("capstan", true),
                        new RoleChange.AddGrant("capstan", Grant.EVERYTHING)),
                Fields.NONE);
        for (String sql : List.of("TABLE public.t", "ALTER ROLE capstan PASSWORD NULL"))
            assertThatThrownBy(() -> run(old, sql)).hasMessageContaining("terminating connection");
        run(secure(2), "TABLE t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP USER ann",
                "REVOKE staff FROM ann",
                "DROP ROLE staff; CREATE ROLE staff ROLE ann",
                "ALTER ROLE staff RENAME TO crew"
            })
    void anUndoRestoresTheTimes(String change) {
        SqlConnection session = secure(1);
        run(
                session,
                "CREATE TABLE t (id int)",
                "CREATE ROLE staff",
                "CREATE USER ann IN ROLE staff",
                "CREATE ROLE newest");
        Bytes before = RoleCodec.encodeAll(roles);
        List<UndoRecord> records = new ArrayList<>();
        afterChange = () -> records.addAll(UndoRecord.allIn(roles));
        run(session, ("BEGIN; INSERT INTO t VALUES (1);" + change + "; COMMIT").split(";", -1));
        apply(records.getFirst().undo(), Fields.NONE);
        assertThat(RoleCodec.encodeAll(roles)).isEqualTo(before);
    }

    @Test
    void timesAndUndoRecordsHaveRoomOfTheirOwn() {
        Bytes key = Bytes.wrap(new byte[32]);
        var password = Optional.of(new PasswordVerifier(4096, key.slice(0, 16), key, key));
        List<String> users = IntStream.range(0, 3500).mapToObj(i -> "app_user_" + i).toList();
        List<RoleChange> changes = new ArrayList<>(List.of(new RoleChange.Create("staff", false)));
        for (String user : users)
            changes.addAll(
                    List.of(
                            new RoleChange.Create(user, true),
                            new RoleChange.SetPassword(user, password),
                            new RoleChange.AddMembership(user, "staff")));
        var editor = new RoleEditor(roles);
        changes.forEach(editor::apply);
        roles =
                RoleTimes.stamped(
                        roles, editor.result(), changes, HybridTime.ofMillis(1_800_000_000_000L));
        assertThat(RoleLimits.problem(Roles.INITIAL, roles)).isEmpty();
        apply(
                List.of(),
                new UndoRecord(UndoRecord.PREFIX + 1, "capstan", changes.subList(0, 3000))
                        .creation());
    }

    @Override
    public Roles roles() {
        return roles;
    }

    @Override
    public void change(List<RoleChange> changes, Fields fields) {
        apply(changes, fields);
        afterChange.run();
    }

    @Override
    public void settle(List<RoleChange> changes, Fields fields) {
        if (!reachesRoles) throw new SqlException(SqlState.CANNOT_CONNECT_NOW, "cut off");
        apply(changes, fields);
    }

    private void apply(List<RoleChange> changes, Fields fields) {
        var editor = new RoleEditor(roles);
        if (editor.applyFields(fields).isPresent())
            throw new SqlException(SqlState.UNDEFINED_OBJECT, "refused");
        for (RoleChange change : changes)
            if (editor.apply(change).isPresent())
                throw new SqlException(SqlState.UNDEFINED_OBJECT, "refused");
        Roles after =
                RoleTimes.stamped(
                        roles, editor.result(), changes, RoleTimes.latest(roles).plusMillis(1));
        assertThat(RoleLimits.problem(roles, after)).isEmpty();
        roles = after;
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
