package io.capstan.etcd.auth;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleNames;
import io.capstan.core.access.Roles;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.RoleCodec;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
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
import java.util.function.Consumer;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The users of etcd's clients in a cluster without security, which has none of its own. They keep
/// an application from mistakes, but nobody out, since the other ports are open.
///
/// They are one row, in a table that the first change creates. While logins are required, every
/// call reads it. Otherwise a node trusts its copy for a moment, and `AuthEnable` waits that out.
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

    OwnAccounts(GatewayNode node) {
        this.node = node;
        table = new OwnTable(node, TABLE, 1);
    }

    @Override
    public void refresh(Call call, Runnable then) {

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
        if (!table.exists() || isTrusted) {
            then.run();
            return;
        }
        table.get(KEY)
                .whenDone(
                        found -> {
                            found.ifPresent(this::keep);
                            readAtNanos = now;
                            wasRead = true;
                            then.run();
                        },
                        call::fail);
    }

    private void keep(Row read) {
        if (row.isPresent() && row.get().version().compareTo(read.version()) >= 0) return;
        row = Optional.of(read);
        roles = RoleCodec.decodeAll(Optional.of(read.value().slice(1, read.value().length())));
    }

    @Override
    public boolean requiresLogin() {
        return row.isPresent() && row.get().value().startsWith(LOCKED);
    }

    @Override
    public void requireLogin(Call call, boolean isRequired, Runnable then) {
        if (isRequired == requiresLogin()) then.run();
        else
            store(
                    call,
                    isRequired,
                    roles,
                    () -> node.loop().schedule(TRUSTED, then),
                    () -> requireLogin(call, isRequired, then));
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
    public boolean has(Call call, Grant needed) {
        return !requiresLogin() || roles.permissions(call.user().name()).include(needed);
    }

    @Override
    public void change(Call call, List<RoleChange> changes, Runnable then) {
        boolean dropsRoot =
                changes.equals(
                        List.of(
                                new RoleChange.Drop(
                                        RoleNames.ROOT, false))); // which the editor refuses
        RoleEditor editor = new RoleEditor(roles);
        for (RoleChange change : dropsRoot ? List.<RoleChange>of() : changes)
            editor.apply(change).ifPresent(refusal -> call.close(Keyspace.statusOf(refusal)));
        if (!call.isClosed())
            store(
                    call,
                    requiresLogin(),
                    dropsRoot ? withoutRoot() : editor.result(),
                    then,
                    () -> change(call, changes, then));
    }

    private Roles withoutRoot() {
        List<Role> others =
                roles.all().stream().filter(role -> !role.name().equals(RoleNames.ROOT)).toList();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role role : others) attributes.put(role.name(), roles.attributes(role.name()));
        return new Roles(others, attributes);
    }

    /// `again` runs if another change came first.
    private void store(Call call, boolean isLocked, Roles changed, Runnable then, Runnable again) {
        var write =
                Requests.compareAndSet(
                        KEY,
                        row.map(Row::value),
                        (isLocked ? LOCKED : OPEN).concat(RoleCodec.encodeAll(changed)));
        table.submit(Consistency.LINEARIZABLE, write)
                .whenDone(
                        result -> refresh(call, result instanceof Result.Written ? then : again),
                        call::fail);
    }

    @Override
    public Optional<User> certifiedUser(Call call) {
        return Optional.empty();
    }

    @Override
    public void verifierOf(Call call, String password, Consumer<PasswordVerifier> then) {
        derive(call, password, Bytes.ofLong(node.loop().randomLong()), then);
    }

    @Override
    public void logIn(Call call, String name, String password, Runnable then) {
        PasswordVerifier stored =
                roles.user(name)
                        .flatMap(Role::password)
                        .orElseThrow(EtcdError.AUTH_FAILED::exception);
        derive(
                call,
                password,
                stored.salt(),
                derived -> {
                    if (derived.equals(stored)) then.run();
                    else call.close(EtcdError.AUTH_FAILED.status());
                });
    }

    private void derive(Call call, String password, Bytes salt, Consumer<PasswordVerifier> then) {
        node.loop()
                .offload(
                        () -> pbkdf2(password, salt),
                        then,
                        failure -> {
                            boolean isBusy = failure instanceof NodeBusy;
                            if (!isBusy) node.loop().reportDefect(failure);
                            call.close((isBusy ? EtcdError.BUSY : EtcdError.AUTH_FAILED).status());
                        });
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
