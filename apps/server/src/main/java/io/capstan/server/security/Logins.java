package io.capstan.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ongres.scram.common.ScramFunctions;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleNames;
import io.capstan.core.id.ClusterId;
import io.capstan.server.port.network.ConnectionRefused;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.telemetry.LatestStatus;
import io.capstan.serving.session.User;
import io.capstan.sql.access.RoleDefinitions;
import io.capstan.sql.type.time.DateTimes;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Optional;

/// Decides which user a client is, for all ports. A refusal is a [ConnectionRefused].
public final class Logins {
    private static final int SECRET_BYTES = 32;

    private final RoleCache roles;
    private final AuditLog audit;
    private final LatestStatus status;
    private final LoginThrottle throttle = new LoginThrottle();
    private final byte[] secret = ScramFunctions.salt(SECRET_BYTES, new SecureRandom());

    Logins(RoleCache roles, AuditLog audit, LatestStatus status) {
        this.status = status;
        this.roles = roles;
        this.audit = audit;
    }

    public static ConnectionRefused noLogin() {
        return new ConnectionRefused(
                RefusalReason.LOGIN,
                "log in with a password, or with a certificate from: capstan cert create-client USER");
    }

    public User user(String name) {
        return new User(name, roles.created(name));
    }

    /// The user that the client's certificate names.
    public Caller byCertificate(Peer peer) {
        Caller caller = claim(peer, peer.certifiedName().orElseThrow(Logins::noLogin));
        if (roles.current().user(caller.user()).isPresent()) return caller;
        throw refusal(
                caller,
                "the certificate names "
                        + caller.user()
                        + ", who is not a user; an administrator can run: capstan user create "
                        + caller.user());
    }

    /// For HTTP, whose clients send the password itself.
    public Caller byPassword(Peer peer, String user, String password) {
        Caller caller = claim(peer, user);
        requireUnthrottled(caller);
        decide(caller, Passwords.matches(password, verifier(user)));
        return caller;
    }

    public ScramExchange startScram(
            Peer peer, String user, boolean bindsChannel, String clientFirst) {
        var own = (X509Certificate) peer.session().getLocalCertificates()[0];
        Optional<String> problem = Passwords.bindingProblem(own).filter(_ -> bindsChannel);
        if (problem.isPresent()) throw new ConnectionRefused(RefusalReason.LOGIN, problem.get());
        Bytes binding = bindsChannel ? Bytes.wrap(Passwords.channelBinding(own)) : Bytes.EMPTY;
        return new ScramExchange(claim(peer, user), verifier(user), binding, clientFirst);
    }

    /// Returns the last message for a client that has proved its password.
    public String finishScram(ScramExchange exchange, String clientFinal) {
        PasswordVerifier verifier = verifier(exchange.caller().user());
        decide(exchange.caller(), exchange.isProved(clientFinal, verifier));
        return exchange.serverFinal(verifier);
    }

    private Caller claim(Peer peer, String user) {
        Optional<String> problem = RoleNames.problem(user);
        if (problem.isPresent()) throw refusal(peer.as(""), problem.get());
        if (!roles.isLoaded() && !peer.certifiedName().equals(Optional.of(RoleNames.ROOT)))
            throw starting();
        return peer.as(user);
    }

    /// An unknown user gets a verifier that no password matches, and so the same answers as others.
    private PasswordVerifier verifier(String user) {

        return roles.current()
                .user(user)
                .flatMap(Role::password)
                .orElse(
                        new PasswordVerifier(
                                PasswordVerifier.MIN_ITERATIONS,
                                salt(user),
                                Bytes.wrap(secret),
                                Bytes.wrap(secret)));
    }

    /// The salt of a user without a password. Like a real one it is the same on all nodes and after
    /// restarts. Its key is the cluster's random id, which a client learns only after its login,
    /// when it can list the users anyway.
    public Bytes salt(String user) {
        ClusterId cluster = status.latest().orElseThrow(Logins::starting).status().cluster();
        byte[] key = Bytes.ofLong(cluster.value()).toArray();
        return Bytes.wrap(
                ScramFunctions.hmac(Passwords.MECHANISM, key, user.getBytes(UTF_8)),
                0,
                Passwords.SALT_BYTES);
    }

    private static ConnectionRefused starting() {
        return new ConnectionRefused(
                RefusalReason.STARTING,
                "the node has not read the users yet; retry, or use another node");
    }

    /// Checks the limit and counts in one step, so that parallel connections get no more guesses.
    private synchronized void decide(Caller caller, boolean proved) {
        requireUnthrottled(caller);
        if (proved && !hasExpired(caller.user())) return;
        throttle.failed(caller, System.nanoTime());
        throw refusal(
                caller,
                "wrong password, or no user "
                        + caller.user()
                        + "; check both, or have an administrator run: capstan user password "
                        + caller.user());
    }

    /// VALID UNTIL ends a password, but no certificate.
    private boolean hasExpired(String user) {
        String until = roles.current().attributes(user).get(RoleDefinitions.VALID_UNTIL);
        return until != null
                && Long.parseLong(until)
                        < DateTimes.fromUnixMicros(System.currentTimeMillis() * 1000);
    }

    private synchronized void requireUnthrottled(Caller caller) {
        if (throttle.blocks(caller, System.nanoTime()))
            throw refusal(
                    caller,
                    "too many failed logins from this address; wait "
                            + LoginThrottle.WINDOW.toSeconds()
                            + " s");
    }

    private ConnectionRefused refusal(Caller caller, String message) {
        audit.record(AuditLog.Event.LOGIN_REFUSED, caller, message);
        return new ConnectionRefused(RefusalReason.LOGIN, message);
    }
}
