package io.capstan.client.net.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// How a client recognizes the nodes of a secure cluster, and proves its user to them. Unusable
/// files are refused at once with a [CredentialsException]; renewed ones are used for the next
/// connection.
public final class Credentials {
    private final String user;
    private final Optional<String> password;
    private TlsContext tls;

    private Credentials(String user, Optional<String> password, TlsContext tls) {
        this.password = password;
        this.user = user;
        this.tls = tls;
    }

    /// Uses `ca.crt`, `client.USER.crt` and `client.USER.key` of the folder.
    public static Credentials ofCertificate(Path folder, String user) {
        CertificateFiles files = CertificateFiles.ofUser(folder, user);
        TlsContext tls = new TlsContext(folder, Optional.of(files));
        if (!Certificates.commonName(tls.certificate()).equals(user))
            throw files.unusable(files.certificate() + " is not a certificate of " + user);
        return new Credentials(user, Optional.empty(), tls);
    }

    /// For a node that acts for a user whose login it has checked itself.
    public static Credentials ofNode(TlsContext node, String user) {
        return new Credentials(user, Optional.empty(), node);
    }

    synchronized boolean isOfNode() {
        return password.isEmpty() && Certificates.isOfNode(tls.certificate());
    }

    /// Uses only `ca.crt` of the folder.
    public static Credentials ofPassword(Path folder, String user, String password) {
        Passwords.requireValid(password);
        return new Credentials(
                user, Optional.of(password), new TlsContext(folder, Optional.empty()));
    }

    /// Empty if a certificate proves the user.
    public Optional<String> password() {
        return password;
    }

    /// The `Authorization` header for the admin port, if it needs one.
    public Optional<String> httpAuthorization() {
        return password.map(secret ->
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString((user + ":" + secret).getBytes(UTF_8)));
    }

    public String user() {
        return user;
    }

    public synchronized TlsContext tls() {
        try {
            tls = tls.renewed().orElse(tls);
        } catch (CredentialsException e) {
            // The files may be half replaced. The earlier ones still work.
        }
        return tls;
    }

    /// An engine that accepts only a node. For a user, its certificate must also name this host.
    public SSLEngine engineFor(String host, int port) {
        SSLEngine engine = tls().jdk().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = TlsContext.parameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }
}
