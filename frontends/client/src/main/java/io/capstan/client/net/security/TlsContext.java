package io.capstan.client.net.security;

import io.capstan.core.Internal;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/// The checked content of a folder of certificates at one time, ready for TLS 1.3. Loading throws a
/// [CredentialsException] if the other side would refuse the files.
public final class TlsContext {
    private final Path folder;
    private final Optional<CertificateFiles> own;
    private final List<X509Certificate> authorities;
    private final List<X509Certificate> chain;
    private final SSLContext jdk;
    private final SSLSocketFactory sockets;

    /// `own`: what this side presents; empty if it only checks the other side.
    public TlsContext(Path folder, Optional<CertificateFiles> own) {
        this.folder = folder;
        this.own = own;
        authorities = CertificateFiles.ofAuthority(folder).readCertificates();
        chain = own.map(CertificateFiles::readCertificates).orElse(List.of());
        try {
            ClusterTrust trust = new ClusterTrust(authorities, !isOfNode());
            jdk = SSLContext.getInstance("TLSv1.3");
            jdk.init(
                    own.isPresent() ? keys(own.get(), trust) : new KeyManager[0],
                    new TrustManager[] {trust},
                    null);
            sockets = jdk.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new CredentialsException(
                    "the certificates in " + folder + " cannot be used: " + e.getMessage(), e);
        }
    }

    private KeyManager[] keys(CertificateFiles files, ClusterTrust trust)
            throws GeneralSecurityException, IOException {
        X509Certificate[] certificates = chain.toArray(X509Certificate[]::new);
        try {
            trust.checkClientTrusted(certificates, "UNKNOWN");
            if (isOfNode()) trust.checkServerTrusted(certificates, "UNKNOWN");
        } catch (CertificateException e) {
            throw files.unusable(files.certificate() + ": " + e.getMessage());
        }
        // The store exists only in memory. PKCS #12 would spend time on encrypting the key.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", files.readKey(chain.getFirst()), new char[0], certificates);
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }

    private boolean isOfNode() {
        return own.equals(Optional.of(CertificateFiles.ofNode(folder)));
    }

    /// What still works but needs attention: certificates that expire soon, anywhere in the chain,
    /// and one that rules out passwords.
    @Internal
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (X509Certificate each : authorities)
            CertificateFiles.ofAuthority(folder).expiryWarning(each).ifPresent(warnings::add);
        for (X509Certificate each : chain)
            own.orElseThrow().expiryWarning(each).ifPresent(warnings::add);
        if (isOfNode()) Passwords.bindingProblem(certificate()).ifPresent(warnings::add);
        return warnings;
    }

    /// The certificate of the chain that expires first. From then on the other side refuses the
    /// whole chain.
    @Internal
    public X509Certificate firstToExpire() {
        return Collections.min(chain, Comparator.comparing(Certificates::expiry));
    }

    /// When the chain or its authority expires. Other authorities in the file do not count.
    @Internal
    public Instant expiry() {
        Instant ofChain = Certificates.expiry(firstToExpire());
        return authorities.stream()
                .filter(this::hasSignedChain)
                .map(Certificates::expiry)
                .max(Comparator.naturalOrder())
                .filter(ofChain::isAfter)
                .orElse(ofChain);
    }

    private boolean hasSignedChain(X509Certificate authority) {
        try {
            chain.getLast().verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException ofAnother) {
            return false;
        }
    }

    /// The present content of the files; empty if it is the same.
    public Optional<TlsContext> renewed() {
        boolean same =
                authorities.equals(CertificateFiles.ofAuthority(folder).readCertificates())
                        && chain.equals(
                                own.map(CertificateFiles::readCertificates).orElse(List.of()));
        return same ? Optional.empty() : Optional.of(new TlsContext(folder, own));
    }

    /// Always the same object, because HTTP connections are reused only for the same factory.
    public SSLSocketFactory sockets() {
        return sockets;
    }

    public SSLContext jdk() {
        return jdk;
    }

    public List<X509Certificate> authorities() {
        return authorities;
    }

    /// The certificate that this side presents.
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /// TLS 1.3 only. A server asks for a certificate, and decides later what to do without one.
    public static SSLParameters parameters() {
        var parameters =
                new SSLParameters(
                        new String[] {
                            "TLS_AES_128_GCM_SHA256",
                            "TLS_AES_256_GCM_SHA384",
                            "TLS_CHACHA20_POLY1305_SHA256"
                        },
                        new String[] {"TLSv1.3"});
        parameters.setWantClientAuth(true);
        return parameters;
    }

    public HttpClient.Builder httpClient() {
        return HttpClient.newBuilder().sslContext(jdk).sslParameters(parameters());
    }

    /// Why TLS has failed, for people; empty if the failure has another cause.
    public static Optional<String> explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException)
                return Optional.of(
                        "the other side does not use TLS; give --certs to both sides or to"
                                + " neither");
            if (cause instanceof CertificateException)
                return Optional.of(cause.getMessage() + "; check it with: capstan cert show");
            // The JDK names the alert in parentheses. Timeouts and lost connections have none.
            if (cause instanceof SSLException
                    && cause.getCause() == null
                    && String.valueOf(cause.getMessage())
                            .matches("\\(\\w+\\).*|Received fatal alert.*"))
                return Optional.of(
                        cause.getMessage()
                                + "; both sides need TLS 1.3 and valid certificates of the same"
                                + " authority");
        }
        return Optional.empty();
    }
}
