package io.capstan.sql.system;

import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.api.SqlSagas.Saga;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `capstan_sagas`, and `capstan_saga(id)` for one of its rows. Only administrators see the sagas
/// of other users.
final class SagaView {
    /// Beyond either, reading the view fails with 54000.
    private static final int MAX_ROWS = 100_000;

    private static final long MAX_BYTES = 64 << 20;

    private SagaView() {}

    static SystemTable<?> table() {
        return SystemTable.inPgCatalog("capstan_sagas", 12_950, objects -> all(objects.session()))
                .column("id", SqlType.TEXT, Saga::id)
                .column("name", SqlType.TEXT, Saga::name)
                .lookup(
                        "owner",
                        SqlType.TEXT,
                        (objects, saga) -> objects.session().access().roles().shown(saga.owner()))
                .column("state", SqlType.TEXT, Saga::state)
                .column("needs_decision", SqlType.BOOL, Saga::needsDecision)
                .column("detail", SqlType.TEXT, Saga::detail)
                .column("started", SqlType.TIMESTAMPTZ, saga -> time(saga.startedUnixMillis()))
                .column("updated", SqlType.TIMESTAMPTZ, saga -> time(saga.updatedUnixMillis()))
                .column("steps", SqlType.JSON, Saga::steps)
                .build();
    }

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .setReturning(
                        "capstan_saga(text) (id text, name text, owner text, state text, needs_decision bool,"
                                + " detail text, started timestamptz, updated timestamptz, steps json)",
                        call -> one(call).stream().iterator());
    }

    private static Optional<RecordValue> one(Arguments call) {
        SystemSession session = CatalogObjects.of(call.context()).session();
        return session.sagas().stream()
                .flatMap(sagas -> sagas.find(session.databaseId(), call.text(0)).stream())
                .filter(saga -> onlyOwner(session).map(saga.owner()::equals).orElse(true))
                .min(
                        Comparator.comparing(
                                saga -> !saga.owner().equals(session.access().identity().role())))
                .map(saga ->
                        call.record(
                                saga.id(),
                                saga.name(),
                                session.access().roles().shown(saga.owner()),
                                saga.state(),
                                saga.needsDecision(),
                                saga.detail(),
                                time(saga.startedUnixMillis()),
                                time(saga.updatedUnixMillis()),
                                saga.steps()));
    }

    private static Stream<Saga> all(SystemSession session) {
        SqlSagas source = session.sagas().orElse(null);
        if (source == null) return Stream.empty();
        List<Saga> sagas = new ArrayList<>();
        long[] bytes = {0};
        source.list(
                session.databaseId(),
                onlyOwner(session),
                saga -> {
                    session.checkInterrupt();
                    bytes[0] += saga.steps().length() + saga.detail().length();
                    if (sagas.size() == MAX_ROWS || bytes[0] > MAX_BYTES)
                        throw SqlErrors.of(
                                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                                        "capstan_sagas cannot show more than %s of these sagas",
                                        sagas.size())
                                .withHint(
                                        "Ask for one with SELECT * FROM capstan_saga('ID'), or run: capstan saga list --unfinished");
                    sagas.add(saga);
                });
        return sagas.stream();
    }

    private static Optional<String> onlyOwner(SystemSession session) {
        return session.access().isSuperuser()
                ? Optional.empty()
                : Optional.of(session.access().identity().role());
    }

    private static long time(long unixMillis) {
        return DateTimes.fromUnixMicros(unixMillis * 1000);
    }
}
