package io.capstan.backup.format;

import io.capstan.backup.BackupException;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.core.Bytes;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.secret.StoredSecret;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts the files that are encrypted, and may encrypt those that it writes.
///
/// Each file has a random data key, sealed with the newest of the [SecretKeys]. So a rotation
/// applies from the next file on. A file is `MAGIC`, that sealed key, the content in AES-256-GCM
/// with the file's name as associated data, and a SHA-256, which tells damage from a wrong key.
public final class EncryptedLocation extends ForwardingLocation {
    private static final Bytes MAGIC = Bytes.utf8("capstan encrypted 1\n");
    private static final String DATA_KEY = "the data key of the backup";
    private static final int KEY_BYTES = 32;
    private static final int MAX_OVERHEAD_BYTES = 512;

    /// No data key encrypts twice, so the nonce can be fixed.
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

    private final SecureRandom random = new SecureRandom();
    private final Supplier<SecretKeys> keys;
    private final boolean encrypts;

    public EncryptedLocation(BackupLocation target, Supplier<SecretKeys> keys, boolean encrypts) {
        super(target);
        this.keys = keys;
        this.encrypts = encrypts;
    }

    @Override
    public void write(String name, byte[] content) {
        super.write(name, encrypts ? encrypt(name, content) : content);
    }

    /// Whether the file is in clear text or under an earlier key, unlike one written now.
    public boolean lacksNewestKey(String name) {
        return encrypts
                && super.read(name, MAX_OVERHEAD_BYTES)
                        .filter(head -> !namesNewestKey(head))
                        .isPresent();
    }

    private boolean namesNewestKey(byte[] head) {
        if (!Bytes.wrap(head).startsWith(MAGIC)) return false;
        var in = new WireReader(Bytes.wrap(Arrays.copyOfRange(head, MAGIC.length(), head.length)));
        try {
            return keys.get().isCurrent(StoredSecret.decode(in.bytes()));
        } catch (MalformedDataException _) {
            return false;
        }
    }

    private byte[] encrypt(String name, byte[] content) {
        byte[] dataKey = new byte[KEY_BYTES];
        random.nextBytes(dataKey);
        StoredSecret sealed = seal(dataKey);
        if (!sealed.isSealed())
            throw new BackupException(
                    "there is no key to encrypt backups with; set secrets.key_file on every node");
        byte[] encrypted = apply(Cipher.ENCRYPT_MODE, dataKey, name, content);
        return Sha256.append(
                new WireWriter()
                        .raw(MAGIC)
                        .bytes(sealed.encode())
                        .bytes(Bytes.wrap(encrypted))
                        .take());
    }

    private StoredSecret seal(byte[] dataKey) {
        try {
            return keys.get().seal(DATA_KEY, Bytes.wrap(dataKey));
        } catch (SecretUnavailable e) {
            throw new BackupException("%s", e.getMessage());
        }
    }

    @Override
    public Optional<byte[]> read(String name, int maxBytes) {
        return super.read(name, maxBytes + MAX_OVERHEAD_BYTES)
                .map(stored ->
                        Bytes.wrap(stored).startsWith(MAGIC) ? decrypt(name, stored) : stored)
                .map(content ->
                        content.length > maxBytes ? Arrays.copyOf(content, maxBytes) : content);
    }

    private byte[] decrypt(String name, byte[] stored) {
        var in = new WireReader(Sha256.verified(name, MAGIC, stored));
        StoredSecret sealed = StoredSecret.decode(in.bytes());
        try {
            return apply(
                    Cipher.DECRYPT_MODE,
                    keys.get().open(DATA_KEY, sealed).toArray(),
                    name,
                    in.bytes().toArray());
        } catch (SecretUnavailable _) {
            throw new MissingKeyException(name, sealed.keyId(), !keys.get().isEmpty());
        }
    }

    private static byte[] apply(int mode, byte[] dataKey, String name, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(dataKey, "AES"), NONCE);
            cipher.updateAAD(Bytes.utf8(name).toArray());
            return cipher.doFinal(input);
        } catch (GeneralSecurityException _) {
            throw new DamagedFileException(name, "it was changed or renamed");
        }
    }
}
