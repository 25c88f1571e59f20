package io.capstan.console.access;

import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.access.Grant;
import io.capstan.server.admin.AdminQuery;
import io.capstan.server.config.ConsoleSettings;
import io.capstan.server.security.NodeSecurity;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Refuses requests that a page of another site may have caused, and those that the node's settings
/// do not allow.
///
/// A browser sends [#HEADER] to another origin only if that origin agrees in a preflight request,
/// which the console never does. A site can still point its own name at this machine (DNS
/// rebinding), and is then the same origin. Its name in the `Host` header shows that.
public final class RequestGuard {
    /// Every request but GET and HEAD must have this header.
    public static final String HEADER = "Capstan-Console";

    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");

    private final ConsoleSettings settings;
    private final boolean listensOnLoopback;
    private final Supplier<Optional<NodeSecurity>> security;

    public RequestGuard(
            ConsoleSettings settings,
            InetSocketAddress admin,
            Supplier<Optional<NodeSecurity>> security) {
        this.security = security;
        this.settings = settings;
        listensOnLoopback = admin.getAddress().isLoopbackAddress();
    }

    /// The checks of every request.
    public void check(AdminQuery request) {
        String host = request.header("Host").orElse("");
        if (!isOwnName(host.replaceFirst(":\\d+$", "")))
            throw RequestRefusedException.forbidden(
                    "'"
                            + host
                            + "' is not a name of this node; use its IP address, or set"
                            + " console.url");
        String origin = request.header("Origin").orElse(host);
        if (!origin.replaceFirst("^https?://", "").equalsIgnoreCase(host))
            throw RequestRefusedException.forbidden(
                    "a page of " + origin + " may not use the console of " + host);
        if (!request.isRead() && request.header(HEADER).isEmpty())
            throw RequestRefusedException.forbidden(
                    "this request needs the header '"
                            + HEADER
                            + ": 1', which a page of another origin cannot send");
    }

    private boolean isOwnName(String name) {
        return name.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || settings.hosts().stream().anyMatch(name::equalsIgnoreCase);
    }

    public void require(Permission permission, AdminQuery request) {
        switch (permission) {
            case STATUS -> {}
            case ROWS -> requireRows(request);
            case FAULTS -> {
                Optional<String> denial =
                        security.get()
                                .flatMap(secure ->
                                        secure.access().denial(request.caller(), Grant.EVERYTHING));
                if (denial.isPresent()) throw RequestRefusedException.forbidden(denial.get());
                if (!settings.faultsAllowed())
                    throw RequestRefusedException.forbidden(
                            "this node does not allow faults; use `capstan demo`, or start every"
                                    + " node of a test cluster with --faults-allowed");
            }
        }
    }

    /// Comparing the addresses of admin and client port would not do: a firewall often opens only
    /// the admin port, for monitoring.
    private void requireRows(AdminQuery request) {
        switch (settings.rows()) {
            case ON -> {}
            case OFF ->
                    throw RequestRefusedException.forbidden(
                            "the console shows no rows, because this node has console.rows = off");
            case LOCAL -> {
                boolean proxied =
                        PROXY_HEADERS.stream().anyMatch(name -> request.header(name).isPresent());
                if ((proxied || !listensOnLoopback) && security.get().isEmpty())
                    throw RequestRefusedException.forbidden(
                            "the console shows no rows, because other machines can reach this admin"
                                    + " port; set console.rows = on if all who reach it may read and"
                                    + " change all data");
            }
        }
    }
}
