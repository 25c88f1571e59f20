package io.capstan.core.keys;

import io.capstan.core.Bytes;
import io.capstan.core.port.Entropy;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Optional;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/// The keys of one node or client session. All follow from one secret, so a simulated node has the
/// same keys in every run of its seed.
public final class PrivateKeys {
    /// The length of a secret.
    public static final int SECRET_BYTES = 32;

    private final Bytes secret;
    private final KeyPair agreement;

    /// Made when it is first needed; clients never sign.
    private @Nullable KeyPair signing;

    public PrivateKeys(Bytes secret) {
        this.secret = secret;
        agreement = generate(NamedParameterSpec.X25519);
    }

    public static Bytes drawSecret(Entropy entropy) {
        Bytes secret = Bytes.EMPTY;
        while (secret.length() < SECRET_BYTES)
            secret = secret.concat(Bytes.ofLong(entropy.nextLong()));
        return secret;
    }

    /// The public key that others pass to [#sharedWith].
    public Bytes agreementKey() {
        return PublicKeys.withoutHeader(agreement.getPublic());
    }

    public PublicKeys publicKeys() {
        return new PublicKeys(agreementKey(), PublicKeys.withoutHeader(signing().getPublic()));
    }

    /// The MAC keys that only this party and the owner of the other key have. Empty if that is no
    /// valid key, or one that would give a secret that everybody knows.
    public Optional<MacKeys> sharedWith(Bytes otherAgreementKey) {
        if (otherAgreementKey.length() != PublicKeys.KEY_BYTES) return Optional.empty();
        try {
            KeyAgreement exchange = KeyAgreement.getInstance("X25519");
            exchange.init(agreement.getPrivate());
            exchange.doPhase(PublicKeys.parseAgreementKey(otherAgreementKey), true);
            Bytes shared = Bytes.wrap(exchange.generateSecret());
            return Optional.of(new MacKeys(shared, agreementKey(), otherAgreementKey));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    public Bytes sign(Bytes data) {
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(signing().getPrivate());
            signature.update(data.asBuffer());
            return Bytes.wrap(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java cannot sign with Ed25519", e);
        }
    }

    private KeyPair signing() {
        if (signing == null) signing = generate(NamedParameterSpec.ED25519);
        return signing;
    }

    /// The JDK tells the public part only of a key that it has generated. Its generator `SHA1PRNG`
    /// uses no other randomness if it is seeded before its first use.
    private KeyPair generate(NamedParameterSpec curve) {
        try {
            SecureRandom fromSecret = SecureRandom.getInstance("SHA1PRNG");
            fromSecret.setSeed(Digests.sha256(Bytes.utf8(curve.getName()), secret).toArray());
            KeyPairGenerator generator = KeyPairGenerator.getInstance(curve.getName());
            generator.initialize(curve, fromSecret);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no " + curve.getName(), e);
        }
    }
}
