package io.capstan.server.security;

import io.capstan.client.net.security.Certificates;
import io.capstan.client.net.security.CredentialsException;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// Issues the certificates of a cluster, each with a new P-256 key.
public final class CertificateAuthority {
    /// Certificates are valid from this long ago, for machines whose clocks are behind.
    private static final Duration BACKDATING = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;

    private final CertifiedKey own;

    public CertificateAuthority(CertifiedKey own) {
        this.own = own;
    }

    public static CertifiedKey create(Instant expiry) throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        X500Name name = subject("Capstan authority");
        X509v3CertificateBuilder builder =
                builder(name, name, keys, expiry)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage,
                                true,
                                new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertifiedKey(sign(builder, keys.getPrivate()), keys.getPrivate());
    }

    /// A certificate with `hosts` can be used by a server. None outlives the authority.
    public CertifiedKey issue(String name, List<String> hosts, Instant expiry)
            throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        X509Certificate authority = own.certificate();
        X500Name issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
        Instant end = Collections.min(List.of(expiry, Certificates.expiry(authority)));
        KeyPurposeId[] uses =
                hosts.isEmpty()
                        ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
                        : new KeyPurposeId[] {
                            KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth
                        };
        X509v3CertificateBuilder builder =
                builder(issuer, subject(name), keys, end)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses))
                        .addExtension(
                                Extension.authorityKeyIdentifier,
                                false,
                                new JcaX509ExtensionUtils()
                                        .createAuthorityKeyIdentifier(authority));
        if (!hosts.isEmpty())
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(
                            hosts.stream()
                                    .map(CertificateAuthority::hostName)
                                    .toArray(GeneralName[]::new)));
        return new CertifiedKey(sign(builder, own.key()), keys.getPrivate());
    }

    private static GeneralName hostName(String host) {
        if (IPAddress.isValid(host)) return new GeneralName(GeneralName.iPAddress, host);
        if (host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,252}"))
            return new GeneralName(GeneralName.dNSName, host);
        throw new CredentialsException(
                "'"
                        + host
                        + "' is not a host name or IP address; give each one as an argument,"
                        + " without a port");
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, KeyPair keys, Instant expiry)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, new SecureRandom()),
                        Date.from(Instant.now().minus(BACKDATING)),
                        Date.from(expiry),
                        subject,
                        keys.getPublic())
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        try {
            var signer =
                    new JcaContentSignerBuilder(Certificates.signatureAlgorithm(key)).build(key);
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private static X500Name subject(String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }
}
