package io.capstan.etcd.auth;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Protobuf;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import io.capstan.serving.store.OwnTable;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The tokens that `Authenticate` returns. Each is valid on all nodes for a day, or until its
/// user's password changes. The table holds only digests, so reading it gives nobody a token.
public final class Tokens {
    private static final String TABLE = "etcd-tokens";
    private static final Duration LIFE = Duration.ofDays(1);
    private static final int FORMAT = 1;

    /// The node forgets the oldest, and reads it again when it is used.
    private static final int MAX_KNOWN = 10_000;

    /// A row of the table. `salt` is that of the password with which the user logged in.
    public record Login(int format, String user, Bytes salt, long endMillis) {}

    private final GatewayNode node;
    private final OwnTable table;
    private final Accounts accounts;
    private final LinkedHashMap<String, Login> known = new LinkedHashMap<>();

    public Tokens(GatewayNode node, Accounts accounts) {
        this.accounts = accounts;
        this.node = node;
        table = new OwnTable(node, TABLE, 1);
    }

    /// Finds the call's user by its token, or else by its certificate. Tells why not, if it cannot.
    public Promise<Optional<EtcdError>> identify(Call call) {
        return accounts.refresh(call).then(_ -> identifyNow(call));
    }

    private Promise<Optional<EtcdError>> identifyNow(Call call) {
        if (!accounts.requiresLogin()) return Promise.of(Optional.empty());
        String token =
                Optional.ofNullable(call.metadata("token")).orElse(call.metadata("authorization"));
        if (token == null || token.isEmpty()) {
            Optional<User> certified = accounts.certifiedUser(call);
            certified.ifPresent(call::identify);
            return Promise.of(
                    certified.isPresent() ? Optional.empty() : Optional.of(EtcdError.USER_EMPTY));
        }
        return lookUp(token)
                .map(login -> {
                    if (login.isEmpty() || !isValid(login.get()))
                        return Optional.of(EtcdError.INVALID_TOKEN);
                    call.identify(
                            new User(
                                    login.get().user(),
                                    RoleTimes.created(accounts.roles(), login.get().user())));
                    return Optional.empty();
                });
    }

    private Promise<Optional<Login>> lookUp(String token) {
        if (known.containsKey(token) || !table.exists())
            return Promise.of(Optional.ofNullable(known.get(token)));
        return table.getNearby(digest(token))
                .map(found -> {
                    found.ifPresent(row ->
                            remember(token, Protobuf.decode(Login.class, row.value().compact())));
                    return Optional.ofNullable(known.get(token));
                });
    }

    private boolean isValid(Login login) {
        return login.format() == FORMAT
                && login.endMillis() > node.loop().wallMillis()
                && saltOf(login.user()).equals(Optional.of(login.salt()));
    }

    private Optional<Bytes> saltOf(String user) {
        return accounts.roles().user(user).flatMap(Role::password).map(PasswordVerifier::salt);
    }

    /// Checks the password, and gives a new token.
    Promise<String> issue(Call call, String name, String password) {
        Bytes salt = saltOf(name).orElse(Bytes.EMPTY);
        return accounts.logIn(call, name, password)
                .map(_ -> new Login(FORMAT, name, salt, node.loop().wallMillis() + LIFE.toMillis()))
                .then(this::store);
    }

    private Promise<String> store(Login login) {
        String token =
                Bytes.ofLong(node.loop().randomLong())
                        .concat(Bytes.ofLong(node.loop().randomLong()))
                        .hex();
        List<Mutation> put =
                List.of(
                        new Mutation.Put(
                                digest(token),
                                Protobuf.encode(login),
                                Bytes.EMPTY,
                                new Expiry.After(LIFE)));
        return table.writeEvenIfFull(List.of(), put)
                .map(_ -> {
                    remember(token, login);
                    return token;
                });
    }

    private void remember(String token, Login login) {
        known.put(token, login);
        if (known.size() > MAX_KNOWN) known.pollFirstEntry();
    }

    private static Bytes digest(String token) {
        try {
            return Bytes.utf8(
                    HexFormat.of()
                            .formatHex(
                                    MessageDigest.getInstance("SHA-256")
                                            .digest(Bytes.utf8(token).toArray())));
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
