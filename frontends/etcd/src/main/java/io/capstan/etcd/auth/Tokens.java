package io.capstan.etcd.auth;

import io.capstan.core.Bytes;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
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
import java.util.function.Consumer;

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

    /// Finds the call's user by its token, or else by its certificate, and then runs `then`.
    public void identify(Call call, Runnable then, Consumer<EtcdError> refused) {
        accounts.refresh(call, () -> identifyNow(call, then, refused));
    }

    private void identifyNow(Call call, Runnable then, Consumer<EtcdError> refused) {
        if (!accounts.requiresLogin()) {
            then.run();
            return;
        }
        String token =
                Optional.ofNullable(call.metadata("token")).orElse(call.metadata("authorization"));
        if (token == null || token.isEmpty()) {
            Optional<User> certified = accounts.certifiedUser(call);
            certified.ifPresent(call::identify);
            if (certified.isPresent()) then.run();
            else refused.accept(EtcdError.USER_EMPTY);
        } else if (known.containsKey(token)) {
            accept(call, known.get(token), then, refused);
        } else {
            lookUp(call, token, then, refused);
        }
    }

    private void lookUp(Call call, String token, Runnable then, Consumer<EtcdError> refused) {

        if (!table.exists()) {
            refused.accept(EtcdError.INVALID_TOKEN);
            return;
        }
        table.get(digest(token))
                .map(found -> found.map(row -> Protobuf.decode(Login.class, row.value().compact())))
                .whenDone(
                        login -> {
                            if (login.isEmpty()) refused.accept(EtcdError.INVALID_TOKEN);
                            else {
                                remember(token, login.get());
                                accept(call, login.get(), then, refused);
                            }
                        },
                        call::fail);
    }

    private void accept(Call call, Login login, Runnable then, Consumer<EtcdError> refused) {
        if (login.format() == FORMAT
                && login.endMillis() > node.loop().wallMillis()
                && saltOf(login.user()).equals(Optional.of(login.salt()))) {
            call.identify(new User(login.user()));
            then.run();
        } else {
            refused.accept(EtcdError.INVALID_TOKEN);
        }
    }

    private Optional<Bytes> saltOf(String user) {
        return accounts.roles().user(user).flatMap(Role::password).map(PasswordVerifier::salt);
    }

    /// Checks the password, and passes a new token to `then`.
    void issue(Call call, String name, String password, Consumer<String> then) {
        Bytes salt = saltOf(name).orElse(Bytes.EMPTY);
        accounts.logIn(
                call,
                name,
                password,
                () ->
                        store(
                                call,
                                new Login(
                                        FORMAT,
                                        name,
                                        salt,
                                        node.loop().wallMillis() + LIFE.toMillis()),
                                then));
    }

    private void store(Call call, Login login, Consumer<String> then) {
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
        table.write(List.of(), put)
                .whenDone(
                        _ -> {
                            remember(token, login);
                            then.accept(token);
                        },
                        call::fail);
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
