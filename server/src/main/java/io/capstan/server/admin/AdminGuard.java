package io.capstan.server.admin;

import io.capstan.core.access.Grant;
import io.capstan.core.request.ErrorCode;
import io.capstan.server.port.ConnectionRefused;
import io.capstan.server.port.RefusalReason;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.security.NodeTls;
import io.capstan.server.security.Peer;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Optional;

/// Decides about every request to a secure node's admin port before it is handled.
record AdminGuard(NodeSecurity security) {
    private static final int UNAUTHORIZED = 401;

    /// The probes of orchestrators cannot log in.
    private static final List<String> OPEN_PAGES = List.of("/livez", "/readyz");

    /// The response instead of the page; empty if the client may have it.
    Optional<AdminResponse> refusal(Channel channel, AdminQuery query, AdminHttp port) {
        try {
            Peer peer =
                    Peer.of(
                            "admin",
                            channel.remoteAddress(),
                            NodeTls.session(channel),
                            "use https");
            if (!OPEN_PAGES.contains(query.path()) && !peer.isNode())
                return security.access()
                        .denial(security.logins().byCertificate(peer), Grant.EVERYTHING)
                        .map(why ->
                                AdminResponse.error(
                                        UNAUTHORIZED, ErrorCode.PERMISSION_DENIED, why));
            return Optional.empty();
        } catch (ConnectionRefused refused) {
            port.reportRefusal(channel.remoteAddress(), refused.reason(), refused.getMessage());
            int status =
                    refused.reason() == RefusalReason.LOGIN
                            ? UNAUTHORIZED
                            : AdminResponse.BAD_REQUEST;
            return Optional.of(
                    AdminResponse.error(status, refused.reason().code(), refused.getMessage()));
        }
    }
}
