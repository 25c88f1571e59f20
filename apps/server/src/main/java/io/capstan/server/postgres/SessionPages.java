package io.capstan.server.postgres;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.server.admin.AdminLimits;
import io.capstan.server.admin.AdminQuery;
import io.capstan.server.admin.AdminResponse;
import io.capstan.server.security.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The pages of the admin port with which other nodes list and stop this node's sessions, and give
/// it the tasks of index builds.
///
/// The asking node has checked its user's grants, so a secure node answers only to a node's
/// certificate. A request names the node that it is meant for, because addresses change hands.
public record SessionPages(NodeSessions sessions, boolean isSecure) {
    static final String PATH = "/sessions/1/";

    static final String LIST = PATH + "list";
    static final String LIST_WITH_LOCKS = PATH + "locks";
    static final String SIGNAL = PATH + "signal";
    static final String STATEMENTS = PATH + "statements";
    static final String RESET_STATEMENTS = PATH + "reset-statements";
    static final String REFRESH = PATH + "refresh";
    static final String BUILD = AdminLimits.BUILD_TASK_PATH;
    static final String NODE_HEADER = "Capstan-Node";

    /// Hashing the locks of large transactions, or reading a catalog, must not hold up the admin
    /// thread.
    public CompletionStage<AdminResponse> handle(AdminQuery query) {
        return CompletableFuture.supplyAsync(() -> respond(query), Thread::startVirtualThread);
    }

    private AdminResponse respond(AdminQuery query) {
        if (!isFromPeer(query))
            return AdminResponse.error(
                    AdminResponse.FORBIDDEN,
                    ErrorCode.PERMISSION_DENIED,
                    "only the cluster's nodes use this page; query pg_stat_activity in SQL");
        return switch (query.path()) {
            case LIST -> ok(SessionMessages.encode(sessions.report(false)));
            case LIST_WITH_LOCKS -> ok(SessionMessages.encode(sessions.report(true)));
            case REFRESH -> ok(Boolean.toString(sessions.refresh(query.body())));
            case BUILD -> build(query.body());
            case SIGNAL -> signal(query.body());
            case STATEMENTS -> ok(StatementMessages.encode(sessions.statements().report()));
            case RESET_STATEMENTS -> resetStatements(query.body());
            default ->
                    AdminResponse.error(
                            AdminResponse.NOT_FOUND,
                            ErrorCode.NO_SUCH_PAGE,
                            "there is no page " + query.path());
        };
    }

    /// Browsers send an origin with every POST, so no web page gets at an insecure node this way.
    private boolean isFromPeer(AdminQuery query) {
        return (!isSecure || query.caller().equals(Caller.INTERNAL))
                && query.method().equals("POST")
                && query.header("Origin").isEmpty()
                && query.header(NODE_HEADER).orElse("").equals(sessions.id().toString());
    }

    private AdminResponse signal(String body) {
        try {
            SessionMessages.SignalRequest request = SessionMessages.decodeSignal(body);
            return ok(sessions.deliver(request.signal(), request.sender()).name());
        } catch (MalformedDataException | IllegalArgumentException _) {
            return AdminResponse.error(
                    AdminResponse.BAD_REQUEST, ErrorCode.MALFORMED, "the body is not a signal");
        }
    }

    private AdminResponse build(String body) {
        try {
            return sessions.runBuildTask(PeerBuilds.decode(body))
                    .map(result -> ok(PeerBuilds.encode(result)))
                    .orElseGet(() ->
                            AdminResponse.error(
                                    AdminResponse.UNAVAILABLE,
                                    ErrorCode.OVERLOADED,
                                    "this node has not completed the task"));
        } catch (MalformedDataException | IllegalArgumentException _) {
            return AdminResponse.error(
                    AdminResponse.BAD_REQUEST, ErrorCode.MALFORMED, "the body is not a task");
        }
    }

    private AdminResponse resetStatements(String body) {
        try {
            StatementMessages.applyReset(body, sessions.statements());
            return ok("");
        } catch (MalformedDataException | IllegalArgumentException _) {
            return AdminResponse.error(
                    AdminResponse.BAD_REQUEST, ErrorCode.MALFORMED, "the body names no statements");
        }
    }

    private static AdminResponse ok(String body) {
        return new AdminResponse(AdminResponse.OK, "text/plain", body);
    }
}
