package io.capstan.etcd.auth;

import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.request.Outcome;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Status;
import io.capstan.serving.access.Users;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The users of a secure cluster. Denials and changes go to its audit log.
record ClusterAccounts(Users users) implements Accounts {
    @Override
    public void refresh(Call call, Runnable then) {
        then.run();
    }

    @Override
    public boolean requiresLogin() {
        return true;
    }

    @Override
    public void requireLogin(Call call, boolean isRequired, Runnable then) {
        if (isRequired) then.run();
        else
            call.close(
                    new Status(
                            Status.FAILED_PRECONDITION,
                            "capstan: a secure cluster always requires a login"));
    }

    @Override
    public boolean hasBuiltInRoot() {
        return true;
    }

    @Override
    public Roles roles() {
        return users.roles();
    }

    @Override
    public boolean has(Call call, Grant needed) {
        return users.denial(call.user(), call.exchange().client(), needed).isEmpty();
    }

    @Override
    public void change(Call call, List<RoleChange> changes, Runnable then) {
        users.changeRoles(
                call.user(),
                call.exchange().client(),
                changes,
                outcome -> {
                    if (outcome instanceof Outcome.Done) then.run();
                    else call.close(Keyspace.statusOf(outcome));
                });
    }

    @Override
    public Optional<User> certifiedUser(Call call) {
        return call.exchange().client().certifiedUser();
    }

    @Override
    public void verifierOf(Call call, String password, Consumer<PasswordVerifier> then) {
        users.verifierOf(password, then, () -> call.close(EtcdError.BUSY.status()));
    }

    @Override
    public void logIn(Call call, String name, String password, Runnable then) {
        call.exchange()
                .client()
                .logIn(
                        name,
                        password,
                        _ -> then.run(),
                        _ -> call.close(EtcdError.AUTH_FAILED.status()),
                        () -> call.close(EtcdError.BUSY.status()));
    }
}
