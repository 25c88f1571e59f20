package io.capstan.core.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretKeysTest {
    private static final Bytes OLD = Bytes.utf8("o".repeat(32));
    private static final Bytes NEW = Bytes.utf8("n".repeat(32));
    private static final Bytes TOKEN = Bytes.utf8("token");
    private static final StoredSecret SEALED = SecretKeys.of(OLD).seal("a", TOKEN);

    @Test
    void aSealedSecretKeepsItsBytes() {
        assertThat(SEALED.encode().hex())
                .isEqualTo(
                        "010c3935646630623836343839372105fd597e0649d4f2a0356288d0eaff74723bd92a90380d6df8722355232d2b593d");
        assertThat(StoredSecret.decode(SEALED.encode())).isEqualTo(SEALED);
    }

    @Test
    void afterARotationTheOldKeyOpensAndTheNewOneSeals() {
        StoredSecret again = SecretKeys.of(OLD, NEW).resealed("a", SEALED).orElseThrow();

        assertThat(SecretKeys.of(NEW).open("a", again)).isEqualTo(TOKEN);
        assertThat(SecretKeys.of(OLD, NEW).resealed("a", again)).isEmpty();
    }

    @Test
    void aSealedSecretNeverBecomesClearText() {
        assertThat(SecretKeys.of(OLD).sealingWith("").resealed("a", SEALED)).isEmpty();
    }

    @Test
    void aSecretRemembersThatItWasStoredInClearText() {
        StoredSecret late =
                SecretKeys.of(OLD).resealed("a", StoredSecret.clear(TOKEN)).orElseThrow();
        assertThat(late.encode().hex()).isEqualTo("02" + SEALED.encode().hex().substring(2));
        SecretKeys rotated = SecretKeys.of(OLD, NEW);
        assertThat(
                        rotated.resealed("a", StoredSecret.decode(late.encode()))
                                .map(StoredSecret::wasClear))
                .contains(true);
        assertThat(rotated.resealed("a", SEALED).map(StoredSecret::wasClear)).contains(false);
    }

    @Test
    void aMissingKeyIsNamed() {
        assertThatThrownBy(() -> SecretKeys.NONE.open("a", SEALED))
                .hasMessageContainingAll(SEALED.keyId(), "no key file");
        assertThatThrownBy(() -> SecretKeys.of(NEW).open("a", SEALED))
                .hasMessageContainingAll(SEALED.keyId(), "only " + SecretKeys.of(NEW).sealingId());
    }

    @Test
    void anotherNameAChangedByteAndAMissingEndAreNoticed() {
        SecretKeys keys = SecretKeys.of(OLD);
        assertThatThrownBy(() -> keys.open("b", SEALED)).hasMessageContaining("damaged");
        for (int i = 0; i < SEALED.content().length(); i++) {
            byte[] changed = SEALED.content().toArray();
            changed[i]++;
            for (Bytes content : List.of(Bytes.wrap(changed), SEALED.content().slice(0, i)))
                assertThatThrownBy(() -> keys.open("a", new StoredSecret(SEALED.keyId(), content)))
                        .hasMessageContaining("damaged");
        }
    }
}
