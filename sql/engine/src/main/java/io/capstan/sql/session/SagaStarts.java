package io.capstan.sql.session;

import io.capstan.core.format.Feature;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.table.transaction.StoredIdentity;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The sagas that a transaction has started with `capstan_start_saga`. They are among its writes,
/// so they exist exactly if it commits.
final class SagaStarts {
    /// A further one fails with 54000. Their bytes count as the transaction's writes.
    private static final int MAX_SAGAS = 1_000;

    private final Map<String, Runnable> afterCommit = new TreeMap<>();

    /// The owner and definition of the last saga. A trigger repeats them for each row.
    private List<String> planned = List.of();

    private @Nullable String databaseId;

    /// A strict function would start nothing for a NULL, and let the transaction commit.
    static void register(FunctionRegistry registry) {
        FunctionBody.Writing body =
                call -> SessionFunctions.context(call).state().sagas().start(call);
        registry.volatileResult()
                .acceptingNulls()
                .scalar("capstan_start_saga(text, text, jsonb?) text", body);
    }

    private String start(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        if (Arrays.asList(call.all()).contains(null))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED,
                    "the id, definition and input of a saga cannot be NULL");
        String id = call.text(0);
        if (afterCommit.size() == MAX_SAGAS && !afterCommit.containsKey(id))
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can start at most %s sagas",
                    MAX_SAGAS);
        context.requireReadWrite("capstan_start_saga()");
        context.requireUnrestricted("start a saga");
        requireLogin(context.access());
        context.database().store().require(Feature.SAGAS, "a saga");
        SqlSagas sagas =
                SessionFunctions.values(call)
                        .sagas()
                        .orElseThrow(() -> SqlException.unsupported("a saga without a cluster"));
        var saga =
                new SqlSagas.Start(
                        context.access().identity().role(),
                        context.database().name(),
                        id,
                        call.text(1),
                        call.has(2) ? call.formatted(2) : "{}",
                        scope(context));
        List<String> wanted = List.of(saga.owner(), saga.definition());
        afterCommit.put(
                id,
                sagas.start(
                        saga,
                        context.transaction().storeForOtherWrites(),
                        !wanted.equals(planned)));
        planned = wanted;
        context.access().audit("start saga " + id);
        return id;
    }

    /// Under the earlier rules, a retry as another user must not start a second saga.
    private SqlSagas.Scope scope(SessionContext context) {
        if (!context.database().store().allows(Feature.SAGA_SCOPES)) return SqlSagas.Scope.CLUSTER;
        if (databaseId == null) databaseId = new StoredIdentity(context.database()).findOrCreate();
        return new SqlSagas.Scope(
                databaseId,
                context.access().hasEarlierRules() ? "" : context.access().identity().role());
    }

    /// Its steps would have no rights.
    private static void requireLogin(SessionAccess access) {
        String owner = access.identity().role();
        if (!owner.equals(RoleGraph.FIRST)
                && access.roles().graph().exists(owner)
                && !access.roles().graph().canLogIn(owner))
            throw access.denial(
                    "role \"" + access.user() + "\" cannot own a saga, because it cannot log in");
    }

    void endTransaction(boolean committed) {
        if (committed) afterCommit.values().forEach(Runnable::run);
        afterCommit.clear();
        databaseId = null;
        planned = List.of();
    }
}
