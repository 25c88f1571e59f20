package io.capstan.client.net.security;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/// What a certificate says about its holder. A node's certificate has the common name `node` and
/// may be used by servers. In any other, the common name is a user's name.
public final class Certificates {
    public static final String NODE_NAME = "node";

    /// How long before a certificate expires people are warned.
    public static final Duration WARNING_PERIOD = Duration.ofDays(30);

    private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";

    private Certificates() {}

    /// Empty unless the subject has exactly one common name.
    public static String commonName(X509Certificate certificate) {
        try {
            List<Rdn> names =
                    new LdapName(certificate.getSubjectX500Principal().getName())
                            .getRdns().stream()
                                    .filter(part -> part.getType().equals("CN"))
                                    .toList();
            return names.size() == 1 ? names.getFirst().getValue().toString() : "";
        } catch (InvalidNameException e) {
            return "";
        }
    }

    public static boolean isOfNode(X509Certificate certificate) {
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses != null
                    && uses.contains(SERVER_AUTHENTICATION)
                    && commonName(certificate).equals(NODE_NAME);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    static boolean isOfAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0;
    }

    /// The host names and IP addresses for which it is valid.
    public static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    public static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    public static boolean expiresSoon(X509Certificate certificate) {
        return expiry(certificate).isBefore(Instant.now().plus(WARNING_PERIOD));
    }

    /// Why the certificate is not valid at present; empty if it is.
    public static Optional<String> validityProblem(X509Certificate certificate) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant now = Instant.now();
        if (now.isBefore(start)) return Optional.of("is not valid before " + start);
        return now.isAfter(expiry(certificate))
                ? Optional.of("expired at " + expiry(certificate))
                : Optional.empty();
    }

    public static String signatureAlgorithm(PrivateKey key) {
        return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    }

    static boolean isPair(PrivateKey privateKey, PublicKey publicKey)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(signatureAlgorithm(privateKey));
        signature.initSign(privateKey);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        return signature.verify(signed);
    }
}
