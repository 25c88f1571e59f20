package io.capstan.server.admin;

import io.capstan.client.net.security.Certificates;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.trace.TraceContext;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.health.NodeReport;
import io.capstan.server.health.Readiness;
import io.capstan.server.health.StatusJson;
import io.capstan.server.health.StopSafety;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.telemetry.LogCursor;
import io.capstan.server.telemetry.Telemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Answers the requests to the admin port. Runs on the admin thread; waiting for the node's status
/// happens elsewhere. At most one status query is pending, no matter how many clients ask.
final class AdminHandlers {
    /// How long the node may take to report its status.
    private static final long STATUS_TIMEOUT_SECONDS = 2;

    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    private static final String TRACES = "/traces/";
    private static final Pattern CLIENT_SPAN =
            Pattern.compile("span=([0-9a-f]{16})&start_us=([0-9]{1,17})&took_us=([0-9]{1,17})");

    private static final Pattern TRACE_ID = Pattern.compile("[0-9a-f]{32}");

    /// Reasons listed in an error; above it only their number is given.
    private static final int MAX_REASONS = 10;

    private final Supplier<CompletableFuture<NodeStatus>> status;
    private final Telemetry telemetry;
    private final Optional<NodeSecurity> security;
    private CompletableFuture<NodeStatus> pendingStatus =
            CompletableFuture.failedFuture(new NotRequestedYet());
    private final PeerHttp peerHttp;
    private final PeerReports peers;
    private CompletableFuture<AdminResponse> pendingSafety =
            CompletableFuture.failedFuture(new NotRequestedYet());
    private CompletableFuture<List<String>> pendingLag =
            CompletableFuture.failedFuture(new NotRequestedYet());
    private volatile boolean hasCaughtUp;
    private volatile ConsoleHandler console = what -> completed(notFound(what));
    private volatile Function<AdminQuery, CompletionStage<AdminResponse>> sessions =
            what -> completed(notFound(what));
    private final Map<String, Function<AdminQuery, CompletionStage<AdminResponse>>> mounted =
            new ConcurrentHashMap<>();
    private volatile Readiness.Logins logins = (_, _) -> false;
    private volatile BooleanSupplier servesAlone = () -> false;
    private volatile boolean started;
    private volatile boolean stopping;

    /// No status has been requested yet.
    private static final class NotRequestedYet extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    AdminHandlers(
            Supplier<CompletableFuture<NodeStatus>> status,
            Telemetry telemetry,
            Optional<NodeSecurity> security) {
        peerHttp = new PeerHttp(security);
        peers = new PeerReports(peerHttp);
        this.security = security;
        this.status = status;
        this.telemetry = telemetry;
    }

    /// Until this call `/readyz` answers 503.
    void markStarted() {
        started = true;
    }

    /// Marks the node as stopping: from now on `/readyz` answers 503.
    void markStopping() {
        stopping = true;
    }

    void servesAloneIf(BooleanSupplier check) {
        servesAlone = check;
    }

    void judgeLoginsWith(Readiness.Logins check) {
        logins = check;
    }

    void mountConsole(ConsoleHandler handler) {
        console = handler;
    }

    void mountSessions(Function<AdminQuery, CompletionStage<AdminResponse>> pages) {
        sessions = pages;
    }

    void mount(String path, Function<AdminQuery, CompletionStage<AdminResponse>> page) {
        mounted.put(path, page);
    }

    /// The returned stage fails only because of a defect.
    CompletionStage<AdminResponse> handle(AdminQuery what) {
        if (ConsoleHandler.serves(what.path())) return console.handle(what);
        if (BrowserPages.opensRoot(what)) return completed(BrowserPages.redirectToConsole());
        if (what.path().startsWith("/sessions/")) return sessions.apply(what);
        var page = mounted.get(what.path());
        if (page != null) return what.isRead() ? page.apply(what) : completed(wrongMethod(what));
        return switch (what.path()) {
            case "/livez" -> respond(what, () -> AdminResponse.text("ok\n"));
            case "/metrics" ->
                    respond(
                            what,
                            () ->
                                    new AdminResponse(
                                            AdminResponse.OK,
                                            PROMETHEUS,
                                            telemetry.metrics().scrape()));
            case "/logs" -> respond(what, () -> log(what));
            case "/readyz" ->
                    what.isRead() && what.query().equals("caught-up")
                            ? respondWithCatchingUp(what)
                            : respondWithStatus(
                                    what, now -> readiness(Readiness.missing(now), what));
            case "/servingz" ->
                    respondWithStatus(
                            what,
                            now ->
                                    readiness(
                                            servesAlone.getAsBoolean() && now.stopped().isEmpty()
                                                    ? List.of()
                                                    : Readiness.missingToServeSome(now, logins),
                                            what));
            case "/safe-to-stop" ->
                    what.isRead() ? respondWithSafety() : completed(wrongMethod(what));
            case "/status" ->
                    respondWithStatus(
                            what,
                            now ->
                                    AdminResponse.json(
                                            stopping
                                                    ? StatusJson.ofStopping(now)
                                                    : StatusJson.of(now)));
            default ->
                    what.path().startsWith(TRACES)
                            ? completed(trace(what, what.path().substring(TRACES.length())))
                            : completed(notFound(what));
        };
    }

    private static CompletionStage<AdminResponse> completed(AdminResponse page) {
        return CompletableFuture.completedFuture(page);
    }

    private static AdminResponse notFound(AdminQuery what) {
        return AdminResponse.error(
                AdminResponse.NOT_FOUND, ErrorCode.NO_SUCH_PAGE, "there is no page " + what.path());
    }

    private static AdminResponse wrongMethod(AdminQuery what) {
        return AdminResponse.error(
                AdminResponse.WRONG_METHOD,
                ErrorCode.WRONG_METHOD,
                what.path() + " does not support the method " + what.method());
    }

    private static CompletionStage<AdminResponse> respond(
            AdminQuery what, Supplier<AdminResponse> page) {
        return completed(what.isRead() ? page.get() : wrongMethod(what));
    }

    private CompletionStage<AdminResponse> respondWithStatus(
            AdminQuery what, Function<NodeStatus, AdminResponse> form) {
        if (!what.isRead()) return completed(wrongMethod(what));
        return requestStatus()
                .orTimeout(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((now, failure) -> failure == null ? form.apply(now) : statusTimedOut());
    }

    private CompletableFuture<NodeStatus> requestStatus() {
        if (pendingStatus.isDone()) pendingStatus = status.get();
        return pendingStatus.copy();
    }

    /// Clients that ask at the same time share one answer, so that the other nodes are asked once.
    /// The node's own thread, which completes its status, must not wait for connections.
    private CompletionStage<AdminResponse> respondWithSafety() {
        if (pendingSafety.isDone())
            pendingSafety =
                    requestStatus()
                            .thenComposeAsync(now ->
                                    peers.fetch(now).thenApply(others -> safety(now, others)));
        return pendingSafety
                .copy()
                .orTimeout(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((page, failure) -> failure == null ? page : statusTimedOut());
    }

    private CompletionStage<AdminResponse> respondWithCatchingUp(AdminQuery what) {
        if (pendingLag.isDone()) pendingLag = requestStatus().thenComposeAsync(this::findLag);
        return pendingLag
                .copy()
                .orTimeout(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((missing, failure) ->
                        failure == null ? readiness(missing, what) : statusTimedOut());
    }

    /// Only the other nodes know how far this one lags. They are asked until it has caught up, and
    /// again after it has been unready.
    private CompletableFuture<List<String>> findLag(NodeStatus now) {
        List<String> missing = Readiness.missing(now);
        if (!missing.isEmpty()) hasCaughtUp = false;
        if (!missing.isEmpty() || hasCaughtUp) return CompletableFuture.completedFuture(missing);
        return reportsOfPeers(now)
                .thenApply(others -> {
                    List<String> behind = StopSafety.replicasBehind(now, others);
                    hasCaughtUp = behind.isEmpty();
                    return behind;
                });
    }

    CompletableFuture<List<NodeReport>> reportsOfPeers(NodeStatus now) {
        return peers.fetch(now).thenApply(AdminHandlers::reportsIn);
    }

    private static List<NodeReport> reportsIn(List<PeerReports.Answer> answers) {
        return answers.stream().flatMap(each -> each.report().stream()).toList();
    }

    private static AdminResponse statusTimedOut() {
        return AdminResponse.error(
                AdminResponse.UNAVAILABLE,
                ErrorCode.NODE_SILENT,
                "the node did not report its status within " + STATUS_TIMEOUT_SECONDS + " s");
    }

    private AdminResponse readiness(List<String> ofStatus, AdminQuery what) {
        List<String> missing = stopping ? List.of("the node is stopping") : ofStatus;
        if (missing.isEmpty()) missing = certificateProblem().stream().toList();
        if (!started && missing.isEmpty())
            missing = List.of("the other nodes have not accepted this process yet");
        return checkResponse(
                "ready", ErrorCode.NOT_READY, missing, !what.caller().equals(Caller.ANONYMOUS));
    }

    private Optional<String> certificateProblem() {
        return security.map(secure -> secure.tls().context().firstToExpire())
                .flatMap(Certificates::validityProblem)
                .map(problem -> "the node's certificate " + problem);
    }

    private AdminResponse safety(NodeStatus now, List<PeerReports.Answer> answers) {
        List<String> against =
                new ArrayList<>(StopSafety.shardsLosingMajority(now, reportsIn(answers)));
        for (PeerReports.Answer each : answers)
            if (each.hasExpired())
                against.add(
                        "no node can connect to "
                                + each.node()
                                + " until its certificate is renewed");
        return checkResponse("safe", ErrorCode.NOT_SAFE_TO_STOP, against, true);
    }

    private AdminResponse checkResponse(
            String good, ErrorCode code, List<String> against, boolean namesTables) {
        if (against.isEmpty()) return AdminResponse.text(good + "\n");
        List<String> told = new ArrayList<>(against.stream().limit(MAX_REASONS).toList());
        told.replaceAll(reason -> telemetry.names().replaceIn(reason, namesTables));
        if (against.size() > MAX_REASONS)
            told.add("and " + (against.size() - MAX_REASONS) + " more");
        String message = "not " + good + ": " + String.join("; ", told);
        return AdminResponse.error(AdminResponse.UNAVAILABLE, code, message, told);
    }

    private AdminResponse log(AdminQuery what) {
        LogCursor after = LogCursor.START;
        String trace = "";
        for (String parameter : what.query().split("&", -1)) {
            String value = parameter.substring(parameter.indexOf('=') + 1);
            Optional<LogCursor> cursor = LogCursor.parse(value);
            if (parameter.startsWith("after=") && cursor.isPresent()) after = cursor.get();
            else if (parameter.startsWith("trace=") && TRACE_ID.matcher(value).matches())
                trace = value;
            else if (!parameter.isEmpty())
                return AdminResponse.error(
                        AdminResponse.BAD_REQUEST,
                        ErrorCode.MALFORMED,
                        "/logs takes after=CURSOR, with 'next' of its last answer, and trace=ID");
        }
        return AdminResponse.json(telemetry.logAfter(after, trace).json());
    }

    private AdminResponse trace(AdminQuery what, String id) {
        if (what.method().equals("POST")) return recordClientSpan(what, id);
        if (!what.isRead()) return wrongMethod(what);
        return telemetry
                .trace(id)
                .map(AdminResponse::json)
                .orElseGet(() ->
                        AdminResponse.error(
                                AdminResponse.NOT_FOUND,
                                ErrorCode.NO_SUCH_PAGE,
                                "this node has no spans of a trace with this id"));
    }

    private AdminResponse recordClientSpan(AdminQuery what, String id) {
        Matcher query = CLIENT_SPAN.matcher(what.query());
        Optional<TraceContext> client =
                query.matches() ? TraceContext.parse(id, query.group(1)) : Optional.empty();
        if (client.isEmpty())
            return AdminResponse.error(
                    AdminResponse.BAD_REQUEST,
                    ErrorCode.MALFORMED,
                    "report a client's latency as /traces/ID?span=..&start_us=..&took_us=..");
        telemetry.recordClientSpan(
                client.get(), Long.parseLong(query.group(2)), Long.parseLong(query.group(3)));
        return AdminResponse.text("recorded\n");
    }

    void close() {
        peerHttp.close();
    }
}
