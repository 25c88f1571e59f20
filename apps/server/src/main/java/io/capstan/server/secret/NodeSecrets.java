package io.capstan.server.secret;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.secret.SecretPages;
import io.capstan.node.control.AccessKeySealing;
import io.capstan.server.port.PortFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// The keys with which a node seals and opens secrets. Any thread may ask.
///
/// A rotation has three steps, so that no node meets a secret that it cannot open:
/// 1. A node loads the new key, and goes on sealing with the one before.
/// 2. When all live nodes have loaded it, the node seals new secrets with it.
/// 3. When all of them do that, the keys are *settled*, and stored secrets are sealed again.
///
/// A node with a wrong file seals nothing: mending the file would lose its secrets and backups.
public final class NodeSecrets implements Supplier<SecretKeys> {
    private static final String WRONG_FILE =
            "this node's key file shares no key with those of the other nodes; give all nodes the same file";

    private static final String NO_FILE =
            "other nodes encrypt secrets, and this one has no key file; use another node, or give it the cluster's file ("
                    + SecretKeys.SETTING
                    + ")";

    private record State(SecretKeys keys, boolean isSettled) {}

    private final Path data;
    private final ClusterVersion version;
    private final List<SecretPages> stores = new CopyOnWriteArrayList<>();
    private Optional<Path> file = Optional.empty();

    /// The keys of a file that was overwritten while it sealed. They may exist nowhere else.
    private SecretKeys overwritten = SecretKeys.NONE;

    private volatile State state = new State(SecretKeys.NONE, false);
    private volatile String problem = "";

    public NodeSecrets(Path data, ClusterVersion version) {
        this.data = data;
        this.version = version;
    }

    /// Throws a [PortFailure] if the file cannot be used.
    public synchronized void useKeyFile(Path keyFile) {
        state = new State(KeyFile.readOutside(keyFile, data), false);
        file = Optional.of(keyFile);
    }

    /// Its secrets are counted, and sealed again when the keys change.
    public void register(SecretPages store) {
        stores.add(store);
    }

    List<SecretPages> stores() {
        return stores;
    }

    @Override
    public SecretKeys get() {
        return sealing().keys();
    }

    public AccessKeySealing sealing() {
        State now = state;
        return version.allows(Feature.SEALED_SECRETS)
                ? new AccessKeySealing(now.keys, now.isSettled)
                : new AccessKeySealing(now.keys.sealingWith(""), false);
    }

    boolean isSettled() {
        return state.isSettled;
    }

    KeyReport report() {
        SecretKeys keys = get();
        return new KeyReport(
                keys.ids(),
                keys.refusal().isEmpty() ? keys.sealingId() : "",
                keys.refusal().filter(WRONG_FILE::equals).orElse(problem));
    }

    /// A file that cannot be used never replaces the keys in use.
    synchronized void reload() {
        try {
            file.map(path -> KeyFile.readOutside(path, data)).ifPresent(this::follow);
        } catch (PortFailure unusable) {
            problem =
                    "the node keeps its earlier keys, but could not start again: "
                            + unusable.getMessage();
        }
    }

    private void follow(SecretKeys inFile) {
        if (!inFile.ids().contains(state.keys.sealingId()) && state.keys.refusal().isEmpty())
            overwritten = state.keys.upToSealingKey();
        load(inFile.after(overwritten));
        List<String> gone =
                overwritten.ids().stream().filter(id -> !inFile.ids().contains(id)).toList();
        if (gone.isEmpty()) overwritten = SecretKeys.NONE;
        problem =
                gone.isEmpty()
                        ? ""
                        : "the key file no longer has key "
                                + String.join(", ", gone)
                                + ", which the node keeps until it stops; put it back as the first line, because secrets and backups may need it";
    }

    private void load(SecretKeys loaded) {
        if (loaded.ids().equals(state.keys.ids())) return;
        String sealing = state.keys.sealingId();
        state =
                new State(
                        loaded.ids().contains(sealing) ? loaded.sealingWith(sealing) : loaded,
                        false);
    }

    /// `others` are the reports of other live nodes; `areAll` says that none is missing.
    synchronized void compareWith(Collection<KeyReport> others, boolean areAll) {
        if (file.isEmpty()) {
            if (others.stream().anyMatch(other -> !other.sealing().isEmpty()))
                state = new State(SecretKeys.NONE.refusingToSeal(NO_FILE), false);
            else if (areAll) state = new State(SecretKeys.NONE, false);
            return;
        }
        List<String> shared = new ArrayList<>(state.keys.ids());
        String newest = shared.getLast();
        int sharing = 1;
        int strangers = 0;
        for (KeyReport other : others) {
            if (!Collections.disjoint(shared, other.keys())) {
                shared.retainAll(other.keys());
                sharing++;
            } else if (!other.keys().isEmpty()) strangers++;
        }
        if (strangers >= sharing) state = new State(state.keys.refusingToSeal(WRONG_FILE), false);
        else if (areAll)
            state =
                    new State(
                            state.keys.sealingWith(shared.getLast()),
                            others.stream().allMatch(other -> other.sealing().equals(newest)));
    }
}
