package io.capstan.core.secret;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The keys of a key file. Each opens what it has sealed; at most one seals. Immutable.
///
/// A secret's name is authenticated, so that none can be copied to the place of another. It also
/// appears in messages: "the credentials of sink orders".
public final class SecretKeys {
    public static final String SETTING = "secrets.key_file";
    public static final int KEY_BYTES = 32;
    public static final SecretKeys NONE = of();

    private final List<SealingKey> keys;
    private final String sealingId;
    private final Optional<String> refusal;

    private SecretKeys(List<SealingKey> keys, String sealingId, Optional<String> refusal) {
        this.refusal = refusal;
        this.keys = keys;
        this.sealingId = sealingId;
    }

    /// The last one seals.
    public static SecretKeys of(Bytes... keys) {
        List<SealingKey> all = Stream.of(keys).map(SealingKey::new).toList();
        return new SecretKeys(all, all.isEmpty() ? "" : all.getLast().id(), Optional.empty());
    }

    /// `id` is one of the [#ids], or empty to leave new secrets in clear text.
    public SecretKeys sealingWith(String id) {
        if (!id.isEmpty() && find(id).isEmpty())
            throw new IllegalArgumentException("there is no key " + id);
        return new SecretKeys(keys, id, Optional.empty());
    }

    /// Without the newer keys, which do not seal yet.
    public SecretKeys upToSealingKey() {
        return new SecretKeys(keys.subList(0, ids().indexOf(sealingId) + 1), sealingId, refusal);
    }

    /// These keys, after those that only `earlier` has.
    public SecretKeys after(SecretKeys earlier) {
        Stream<SealingKey> lacking = earlier.keys.stream().filter(key -> find(key.id()).isEmpty());
        return new SecretKeys(Stream.concat(lacking, keys.stream()).toList(), sealingId, refusal);
    }

    /// The same keys, but [#seal] throws [SecretUnavailable] with this reason.
    public SecretKeys refusingToSeal(String why) {
        return new SecretKeys(keys, sealingId, Optional.of(why));
    }

    public Optional<String> refusal() {
        return refusal;
    }

    /// The oldest first. An id tells nothing about its key.
    public List<String> ids() {
        return keys.stream().map(SealingKey::id).toList();
    }

    public String sealingId() {
        return sealingId;
    }

    /// Whether no key seals.
    public boolean isEmpty() {
        return sealingId.isEmpty();
    }

    public StoredSecret seal(String name, Bytes clear) {
        if (refusal.isPresent())
            throw new SecretUnavailable("cannot encrypt " + name + ": " + refusal.get());
        return new StoredSecret(
                sealingId, find(sealingId).map(key -> key.seal(name, clear)).orElse(clear));
    }

    /// Whether sealing it again would gain nothing.
    public boolean isCurrent(StoredSecret stored) {
        return isEmpty() || stored.keyId().equals(sealingId);
    }

    /// Throws [SecretUnavailable].
    public Bytes open(String name, StoredSecret stored) {
        if (!stored.isSealed()) return stored.content();
        return find(stored.keyId())
                .orElseThrow(() -> unavailable(name, missing(stored.keyId())))
                .open(name, stored.content())
                .orElseThrow(() -> unavailable(name, "the stored bytes are damaged"));
    }

    /// The secret under the sealing key. Empty if it [#isCurrent], or cannot be opened.
    public Optional<StoredSecret> resealed(String name, StoredSecret stored) {
        if (isCurrent(stored)) return Optional.empty();
        try {
            Bytes content = seal(name, open(name, stored)).content();
            return Optional.of(
                    new StoredSecret(sealingId, content, stored.wasClear() || !stored.isSealed()));
        } catch (SecretUnavailable unavailable) {
            return Optional.empty();
        }
    }

    private String missing(String id) {
        return "that needs key "
                + id
                + (keys.isEmpty()
                        ? ", and there is no key file; name the cluster's key file ("
                                + SETTING
                                + ")"
                        : ", and the key file has only "
                                + String.join(", ", ids())
                                + "; use the right file, or add that key to it as the first line");
    }

    private static SecretUnavailable unavailable(String name, String why) {
        return new SecretUnavailable("cannot decrypt " + name + ": " + why);
    }

    private Optional<SealingKey> find(String id) {
        return keys.stream().filter(key -> key.id().equals(id)).findFirst();
    }
}
