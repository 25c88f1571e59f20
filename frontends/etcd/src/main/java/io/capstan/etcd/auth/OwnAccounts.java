package io.capstan.etcd.auth;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleNames;
import io.capstan.core.access.Roles;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.RoleCodec;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.message.EtcdError;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.session.User;
import io.capstan.serving.store.OwnTable;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The users of etcd's clients in a cluster without security, which has none of its own. They keep
/// an application from mistakes, but nobody out, since the other ports are open.
///
/// They are one row, in a table that the first change creates. While logins are required, every
/// call reads it. Otherwise a node trusts its copy for a moment, and `AuthEnable` waits that out.
/// As in etcd, a call that needs no leader is judged by the nearest replica.
final class OwnAccounts implements Accounts {
    private static final String TABLE = "etcd-accounts";
    private static final Bytes KEY = Bytes.utf8("accounts");
    private static final Duration TRUSTED = Duration.ofMillis(250);
    private static final Roles NONE = new Roles(List.of());

    /// The first byte of the row, which is also its format. The roles follow.
    private static final Bytes OPEN = Bytes.utf8("o");

    private static final Bytes LOCKED = Bytes.utf8("l");

    private final GatewayNode node;
    private final OwnTable table;
    private Optional<Row> row = Optional.empty();
    private Roles roles = NONE;
    private long readAtNanos;
    private boolean wasRead;
    private boolean isUpgrading;

    OwnAccounts(GatewayNode node) {
        this.node = node;
        table = new OwnTable(node, TABLE, 1);
    }

    @Override
    public Promise<Nothing> refresh(Call call) {

        long now = node.loop().monotonicNanos();
        if (!table.exists()) {
            row = Optional.empty();
            roles = NONE;
        }
        boolean isTrusted =
                wasRead
                        && now - readAtNanos < TRUSTED.toNanos()
                        && !requiresLogin()
                        && !call.isOf("etcdserverpb.Auth");
        if (!table.exists() || isTrusted) return Promise.done();
        if (call.isSerializable())
            return table.getNearby(KEY)
                    .map(found -> {
                        found.ifPresent(this::keep);
                        return Nothing.NOTHING;
                    });
        return table.get(KEY)
                .map(found -> {
                    found.ifPresent(this::keep);
                    found.map(Row::value).ifPresent(this::upgrade);
                    readAtNanos = now;
                    wasRead = true;
                    return Nothing.NOTHING;
                });
    }

    /// Rewrites a row of an outdated form. No call waits for that, and the next read repeats it if
    /// it fails.
    private void upgrade(Bytes stored) {
        if (isUpgrading) return;
        Optional<Bytes> upgraded =
                ReleasedRoles.upgraded(
                        Optional.of(rolesIn(stored)), feature -> node.view().allows(feature));
        if (upgraded.isEmpty()) return;
        isUpgrading = true;
        var write =
                Requests.compareAndSet(
                        KEY, Optional.of(stored), stored.slice(0, 1).concat(upgraded.get()));
        table.submit(Consistency.LINEARIZABLE, write)
                .whenDone(_ -> isUpgrading = false, _ -> isUpgrading = false);
    }

    private void keep(Row read) {
        if (row.isPresent() && row.get().version().compareTo(read.version()) >= 0) return;
        row = Optional.of(read);
        roles = RoleCodec.decodeAll(Optional.of(rolesIn(read.value())));
    }

    private static Bytes rolesIn(Bytes stored) {
        return stored.slice(1, stored.length());
    }

    @Override
    public boolean requiresLogin() {
        return row.isPresent() && row.get().value().startsWith(LOCKED);
    }

    @Override
    public Promise<Nothing> requireLogin(Call call, boolean isRequired) {
        if (isRequired == requiresLogin()) return Promise.done();
        return store(call, isRequired, roles)
                .then(isStored ->
                        isStored ? node.loop().pause(TRUSTED) : requireLogin(call, isRequired));
    }

    @Override
    public boolean hasBuiltInRoot() {
        return false;
    }

    @Override
    public Roles roles() {
        return roles;
    }

    @Override
    public Optional<Role> userOf(Call call) {
        return roles.user(call.user().name());
    }

    @Override
    public boolean has(Call call, Grant needed) {
        return !requiresLogin() || roles.permissions(call.user().name()).include(needed);
    }

    @Override
    public Promise<Nothing> change(Call call, List<RoleChange> changes) {
        boolean dropsRoot =
                changes.equals(
                        List.of(
                                new RoleChange.Drop(
                                        RoleNames.ROOT, false))); // which the editor refuses
        RoleEditor editor = new RoleEditor(roles);
        for (RoleChange change : dropsRoot ? List.<RoleChange>of() : changes)
            editor.apply(change)
                    .ifPresent(refusal -> {
                        throw new RequestFailure(refusal);
                    });
        if (call.isClosed()) return Promise.done();
        return store(call, requiresLogin(), dropsRoot ? withoutRoot() : editor.result())
                .then(isStored -> isStored ? Promise.done() : change(call, changes));
    }

    private Roles withoutRoot() {
        List<Role> others =
                roles.all().stream().filter(role -> !role.name().equals(RoleNames.ROOT)).toList();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role role : others) attributes.put(role.name(), roles.attributes(role.name()));
        return new Roles(others, attributes);
    }

    /// False if another change came first.
    private Promise<Boolean> store(Call call, boolean isLocked, Roles changed) {
        // The row can tell of an upgrade before this node's catalog does.
        boolean allowsFields =
                node.view().allows(Feature.TAGGED_FIELDS)
                        || row.filter(its -> RoleCodec.hasFields(rolesIn(its.value()))).isPresent();
        var write =
                Requests.compareAndSet(
                        KEY,
                        row.map(Row::value),
                        (isLocked ? LOCKED : OPEN)
                                .concat(ReleasedRoles.toStore(changed, allowsFields)));
        return table.submit(Consistency.LINEARIZABLE, write)
                .then(result -> refresh(call).map(_ -> result instanceof Result.Written));
    }

    @Override
    public Optional<User> certifiedUser(Call call) {
        return Optional.empty();
    }

    @Override
    public Promise<PasswordVerifier> verifierOf(String password) {
        return derive(password, Bytes.ofLong(node.loop().randomLong()));
    }

    @Override
    public Promise<Nothing> logIn(Call call, String name, String password) {
        PasswordVerifier stored =
                roles.user(name)
                        .flatMap(Role::password)
                        .orElseThrow(EtcdError.AUTH_FAILED::exception);
        return derive(password, stored.salt())
                .map(derived -> {
                    if (!derived.equals(stored)) throw EtcdError.AUTH_FAILED.exception();
                    return Nothing.NOTHING;
                });
    }

    private Promise<PasswordVerifier> derive(String password, Bytes salt) {
        return node.loop()
                .offload(() -> pbkdf2(password, salt))
                .recover(NodeBusy.class, _ -> Promise.failed(EtcdError.BUSY.exception()));
    }

    private static PasswordVerifier pbkdf2(String password, Bytes salt) {
        try {
            PBEKeySpec input =
                    new PBEKeySpec(
                            password.toCharArray(),
                            salt.toArray(),
                            PasswordVerifier.MIN_ITERATIONS,
                            256);
            Bytes key =
                    Bytes.wrap(
                            SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                                    .generateSecret(input)
                                    .getEncoded());
            return new PasswordVerifier(PasswordVerifier.MIN_ITERATIONS, salt, key, key);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
