package io.capstan.server.security;

import io.capstan.core.access.Grant;
import io.capstan.node.control.AccessKeySealing;
import io.capstan.server.port.network.PortSecurity;
import io.capstan.server.telemetry.Telemetry;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.function.Supplier;

/// What the ports of one secure node share.
public final class NodeSecurity implements PortSecurity, AutoCloseable {
    private final NodeCertificates certificates;
    private final NodeTls tls;
    private final RoleCache roles = new RoleCache();
    private final AuditLog audit;
    private final Logins logins;
    private final ClientAccess access;

    /// Throws a [io.capstan.server.port.PortFailure] if the folder's certificates cannot be used.
    public NodeSecurity(
            Path certificateFolder,
            Path dataFolder,
            Telemetry telemetry,
            Supplier<AccessKeySealing> sealing) {
        certificates = new NodeCertificates(certificateFolder, telemetry);
        tls = new NodeTls(certificates::current, telemetry);
        audit = new AuditLog(dataFolder);
        logins = new Logins(roles, audit, telemetry.latestStatus());
        access = new ClientAccess(roles, audit, sealing);
    }

    public NodeTls tls() {
        return tls;
    }

    public RoleCache roles() {
        return roles;
    }

    public boolean isAdministrator(Caller caller) {
        return roles.permissions(caller.user())
                .filter(held -> held.include(Grant.EVERYTHING))
                .isPresent();
    }

    public AuditLog audit() {
        return audit;
    }

    public ClientAccess access() {
        return access;
    }

    public Logins logins() {
        return logins;
    }

    @Override
    public FrameGuard accepted(Channel channel) {
        tls.accept("native", channel);
        return new NativeGuard(channel, this);
    }

    @Override
    public void connecting(Channel channel, SocketAddress node) {
        tls.connect(channel, node);
    }

    @Override
    public Socket connected(Socket socket) throws IOException {
        return tls.connect(socket);
    }

    @Override
    public void close() {
        certificates.close();
        audit.close();
    }
}
