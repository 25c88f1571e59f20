package io.capstan.server.diagnostics;

import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonObject;
import io.capstan.server.admin.AdminHttp;
import io.capstan.server.admin.AdminQuery;
import io.capstan.server.admin.AdminResponse;
import io.capstan.server.history.Sample;
import io.capstan.server.history.SlowStatement;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.postgres.NodeStatements;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.activity.StatementKey;
import io.capstan.sql.activity.StatementTotals;
import io.capstan.sql.parser.SqlShape;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The admin port's pages for the console and for `capstan debug bundle`. None has rows, keys,
/// constants or secrets, and none needs the host's loop or another node.
public final class DiagnosticPages {
    public static final String HISTORY = "/debug/history";
    public static final String FIGURES = "/debug/figures";
    public static final String SLOW_STATEMENTS = "/debug/slow-statements";
    public static final String STATEMENTS = "/debug/statements";
    public static final String PROCESS = "/debug/process";
    public static final String THREADS = "/debug/threads";

    /// One for every five minutes of a week.
    public static final int MAX_POINTS = 2_016;

    /// Those with the most time.
    private static final int MAX_STATEMENTS = 200;

    /// Pages that are being made; a further request is refused.
    private static final int MAX_REQUESTS = 8;

    private static final Pattern PERIOD =
            Pattern.compile("from=(\\d{1,15})&until=(\\d{1,15})&points=([1-9]\\d{0,3})");

    private final HistoryRecorder history;
    private final NodeStatements statements;
    private final Optional<NodeSecurity> security;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);
    private volatile Map<String, String> settings = Map.of();

    public DiagnosticPages(
            HistoryRecorder history, NodeStatements statements, Optional<NodeSecurity> security) {
        this.history = history;
        this.statements = statements;
        this.security = security;
    }

    public static String historyPath(long fromMillis, long untilMillis, int points) {
        return HISTORY + "?from=" + fromMillis + "&until=" + untilMillis + "&points=" + points;
    }

    public void showSettings(Map<String, String> withoutSecrets) {
        settings = withoutSecrets;
    }

    /// As in `pg_stat_statements`, only administrators see the statements of other users.
    public Predicate<StatementKey> statementsOf(Caller viewer) {
        boolean seesAll = isAdministrator(viewer);
        return key -> seesAll || key.user().equals(viewer.user());
    }

    public boolean isAdministrator(Caller viewer) {
        return security.map(secure -> secure.isAdministrator(viewer)).orElse(true);
    }

    public void mountOn(AdminHttp admin) {
        Map<String, Function<AdminQuery, AdminResponse>> pages =
                Map.of(
                        HISTORY,
                        this::history,
                        SLOW_STATEMENTS,
                        this::slowStatements,
                        STATEMENTS,
                        this::totals,
                        PROCESS,
                        _ -> json(ProcessReport.facts().put("settings", settings)),
                        THREADS,
                        _ ->
                                new AdminResponse(
                                        AdminResponse.OK, "text/plain", ProcessReport.threads()));
        pages.forEach(
                (path, page) -> admin.mount(path, query -> onThread(() -> page.apply(query))));
        admin.mount(
                FIGURES,
                _ ->
                        CompletableFuture.completedStage(
                                json(
                                        history.latest()
                                                .map(Sample::json)
                                                .orElseGet(JsonObject::new))));
    }

    private CompletionStage<AdminResponse> onThread(Supplier<AdminResponse> page) {
        if (!requests.tryAcquire())
            return CompletableFuture.completedStage(
                    AdminResponse.error(
                            AdminResponse.UNAVAILABLE,
                            ErrorCode.OVERLOADED,
                            "the node is making " + MAX_REQUESTS + " such pages; retry"));
        return CompletableFuture.supplyAsync(
                        page, Thread.ofPlatform().daemon().name("capstan-debug")::start)
                .whenComplete((_, _) -> requests.release());
    }

    private AdminResponse history(AdminQuery query) {
        Matcher period = PERIOD.matcher(query.query());
        if (!period.matches() || Long.parseLong(period.group(1)) >= Long.parseLong(period.group(2)))
            return AdminResponse.error(
                    AdminResponse.BAD_REQUEST,
                    ErrorCode.MALFORMED,
                    HISTORY
                            + " takes from=TIME&until=LATER&points=N, with milliseconds since 1970");
        try {
            return json(
                    history.file()
                            .read(
                                    Long.parseLong(period.group(1)),
                                    Long.parseLong(period.group(2)),
                                    Math.min(MAX_POINTS, Integer.parseInt(period.group(3))))
                            .json());
        } catch (IOException e) {
            return AdminResponse.error(
                    AdminResponse.UNAVAILABLE,
                    ErrorCode.NODE_SILENT,
                    "the history cannot be read: " + IoErrorText.of(e));
        }
    }

    private AdminResponse slowStatements(AdminQuery query) {
        Predicate<StatementKey> visible = statementsOf(query.caller());
        return json(
                SlowStatement.json(
                        statements.slow().all().stream()
                                .filter(each -> visible.test(each.key()))
                                .toList()));
    }

    private AdminResponse totals(AdminQuery query) {
        Predicate<StatementKey> visible = statementsOf(query.caller());
        List<StatementTotals> first =
                statements.report().statements().stream()
                        .filter(each -> visible.test(each.key()))
                        .sorted(Comparator.comparingLong(StatementTotals::totalMicros).reversed())
                        .limit(MAX_STATEMENTS)
                        .toList();
        return json(new JsonObject().putEach("statements", first, DiagnosticPages::withoutData));
    }

    private static JsonObject withoutData(StatementTotals totals) {
        return new JsonObject()
                .put("database", totals.key().database())
                .put("query", SqlShape.ofStatement(totals.query()))
                .put("calls", totals.calls())
                .put("rows", totals.rows())
                .put("total_us", totals.totalMicros())
                .put("max_us", totals.maxMicros());
    }

    private static AdminResponse json(JsonObject page) {
        return AdminResponse.json(page.toString());
    }
}
