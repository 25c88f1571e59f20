package io.capstan.core.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyringTest {
    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);
    private static final Bytes DATA = Bytes.utf8("prepare 7");

    private final Keyring a = Keyring.ofSeed(A);
    private final Keyring b = Keyring.ofSeed(B);

    @Test
    void aMacHoldsForOneSenderOneReceiverAndOneMessage() {
        Bytes mac = a.mac(B, DATA).orElseThrow();

        assertThat(b.verifyMac(A, DATA, mac)).isTrue();
        assertThat(b.verifyMac(A, Bytes.utf8("prepare 8"), mac)).isFalse();
        assertThat(b.verifyMac(C, DATA, mac)).isFalse();
        assertThat(Keyring.ofSeed(C).verifyMac(A, DATA, mac)).isFalse();
        assertThat(a.verifyMac(B, DATA, mac)).as("sent back to its author").isFalse();
    }

    @Test
    void aSignatureHoldsForOneSignerAndOneMessage() {
        Bytes signature = a.sign(DATA).orElseThrow();

        assertThat(b.verify(A, DATA, signature)).isTrue();
        assertThat(b.verify(C, DATA, signature)).isFalse();
        assertThat(b.verify(A, Bytes.utf8("prepare 8"), signature)).isFalse();
        assertThat(b.verify(A, DATA, Bytes.utf8("too short"))).isFalse();
    }

    @Test
    void aKeyThatMakesTheSharedSecretPublicIsRefused() {
        assertThat(a.sharedWith(Bytes.wrap(new byte[PublicKeys.KEY_BYTES]))).isEmpty();
    }

    @Test
    void aNodeThatPublishesNewKeysIsCheckedWithThose() {
        PrivateKeys own = new PrivateKeys(Bytes.ofLong(B.value()));
        PublicKeys[] row = {new PrivateKeys(Bytes.utf8("lost")).publicKeys()};
        Keyring ring = new Keyring(() -> Optional.of(own), node -> Optional.of(row[0]));
        Bytes mac = a.mac(B, DATA).orElseThrow();
        assertThat(ring.verifyMac(A, DATA, mac)).isFalse();

        row[0] = new PrivateKeys(Bytes.ofLong(A.value())).publicKeys();

        assertThat(ring.verifyMac(A, DATA, mac)).isTrue();
    }

    @Test
    void aSecretGivesTheSameRowInEveryRelease() {
        PublicKeys keys = new PrivateKeys(Bytes.utf8("secret")).publicKeys();

        assertThat(keys.encode().hex())
                .isEqualTo(
                        "01eff4bc2d138fb6d79f9635fcb483c78da46878dc49f8f6a56a3e3d795231e31f"
                                + "07b83c156d35c9c3520de3eaceeb7b79d536729268db4688546a3c1eecfef593");
        assertThat(PublicKeys.decode(keys.encode())).contains(keys);
    }
}
