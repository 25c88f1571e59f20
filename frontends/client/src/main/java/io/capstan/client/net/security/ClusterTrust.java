package io.capstan.client.net.security;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Trusts what the cluster's authorities have signed, and as a server only a node. The JDK
/// validates the chain; this class explains its refusals.
final class ClusterTrust extends X509ExtendedTrustManager {
    private interface Validation {
        void run() throws CertificateException;
    }

    private final X509ExtendedTrustManager jdk;
    private final boolean checksHostNames;

    /// A node does not check host names: it accepts every node at any address, its own at loopback
    /// too.
    ClusterTrust(List<X509Certificate> authorities, boolean checksHostNames)
            throws GeneralSecurityException, IOException {
        this.checksHostNames = checksHostNames;
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (X509Certificate authority : authorities)
            store.setCertificateEntry("authority" + store.size(), authority);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static void check(X509Certificate[] chain, Validation validation)
            throws CertificateException {
        try {
            validation.run();
        } catch (CertificateException e) {
            for (X509Certificate each : chain) {
                Optional<String> problem = Certificates.validityProblem(each);
                if (problem.isPresent())
                    throw new CertificateExpiredException(describe(each, problem.get()));
            }
            throw refusal(chain[0], reason(e));
        }
    }

    private static String reason(CertificateException failure) {
        boolean unknownIssuer =
                failure.getCause() instanceof CertPathBuilderException
                        || (failure.getCause() instanceof CertPathValidatorException invalid
                                && (invalid.getIndex() < 0
                                        || invalid.getReason()
                                                == CertPathValidatorException.BasicReason
                                                        .INVALID_SIGNATURE));
        return unknownIssuer
                ? "is from another authority than ca.crt"
                : "does not fit: " + failure.getMessage();
    }

    private static void checkNode(X509Certificate[] chain, Validation validation)
            throws CertificateException {
        if (!Certificates.isOfNode(chain[0]))
            throw refusal(chain[0], "is not a node's certificate");
        check(chain, validation);
    }

    private static CertificateException refusal(X509Certificate holder, String why) {
        return new CertificateException(describe(holder, why));
    }

    /// The name is not verified yet, and ends up in logs.
    private static String describe(X509Certificate holder, String why) {
        String name = Certificates.commonName(holder).replaceAll("\\P{Print}", "?");
        return String.format("the certificate of '%.64s' %s", name, why);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        checkNode(chain, () -> jdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        if (checksHostNames) checkNode(chain, () -> jdk.checkServerTrusted(chain, type, socket));
        else checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        if (checksHostNames) checkNode(chain, () -> jdk.checkServerTrusted(chain, type, engine));
        else checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
