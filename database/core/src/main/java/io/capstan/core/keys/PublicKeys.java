package io.capstan.core.keys;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Optional;

/// What a node publishes of its [PrivateKeys]: the X25519 key from which MAC keys are derived, and
/// the Ed25519 key that checks its signatures. Its row in the catalog holds a version byte and both
/// keys, and stays when the node is removed, because its signatures may still be passed on.
public record PublicKeys(Bytes agreement, Bytes signing) {
    /// The length of each key.
    public static final int KEY_BYTES = 32;

    /// The prefix of the rows in the catalog; the node's id follows in eight bytes.
    public static final Bytes ROWS = Bytes.utf8("node_key/");

    private static final Bytes VERSION = Bytes.wrap(new byte[] {1});

    // What precedes a key in the form that the JDK reads (RFC 8410, section 4).
    private static final Bytes X25519_HEADER = hex("302a300506032b656e032100");
    private static final Bytes ED25519_HEADER = hex("302a300506032b6570032100");

    public static Bytes rowKey(NodeId node) {
        return ROWS.concat(Bytes.ofLong(node.value()));
    }

    public Bytes encode() {
        return VERSION.concat(agreement).concat(signing);
    }

    /// Empty if the row has another form.
    public static Optional<PublicKeys> decode(Bytes row) {
        if (row.length() != 1 + 2 * KEY_BYTES || !row.startsWith(VERSION)) return Optional.empty();
        return Optional.of(
                new PublicKeys(
                        row.slice(1, 1 + KEY_BYTES), row.slice(1 + KEY_BYTES, row.length())));
    }

    /// Whether the owner of these keys has signed the data.
    public boolean verify(Bytes data, Bytes signature) {
        try {
            Signature check = Signature.getInstance("Ed25519");
            check.initVerify(parse("Ed25519", ED25519_HEADER.concat(signing)));
            check.update(data.asBuffer());
            return check.verify(signature.toArray());
        } catch (GeneralSecurityException e) {
            return false; // Key and signature come from others, and may be anything.
        }
    }

    static PublicKey parseAgreementKey(Bytes key) throws GeneralSecurityException {
        return parse("X25519", X25519_HEADER.concat(key));
    }

    static Bytes withoutHeader(PublicKey key) {
        byte[] encoded = key.getEncoded();
        return Bytes.wrap(encoded, encoded.length - KEY_BYTES, KEY_BYTES);
    }

    private static PublicKey parse(String algorithm, Bytes encoded)
            throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm)
                .generatePublic(new X509EncodedKeySpec(encoded.toArray()));
    }

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }
}
