package io.capstan.etcd.auth;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.request.Outcome;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;

/// The users of a secure cluster. Denials and changes go to its audit log.
record ClusterAccounts(Users users) implements Accounts {
    @Override
    public Promise<Nothing> refresh(Call call) {
        return Promise.done();
    }

    @Override
    public boolean requiresLogin() {
        return true;
    }

    @Override
    public Promise<Nothing> requireLogin(Call call, boolean isRequired) {
        if (isRequired) return Promise.done();
        throw new StatusException(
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
    public Optional<Role> userOf(Call call) {
        return roles().user(call.user().name()).filter(_ -> !users.isDropped(call.user()));
    }

    @Override
    public boolean has(Call call, Grant needed) {
        return users.denial(call.user(), call.exchange().client(), needed).isEmpty();
    }

    @Override
    public Promise<Nothing> change(Call call, List<RoleChange> changes) {
        return users.changeRoles(call.user(), call.exchange().client(), changes)
                .map(outcome -> {
                    if (outcome instanceof Outcome.Done) return Nothing.NOTHING;
                    throw new RequestFailure(outcome);
                });
    }

    @Override
    public Optional<User> certifiedUser(Call call) {
        return call.exchange().client().certifiedUser();
    }

    @Override
    public Promise<PasswordVerifier> verifierOf(String password) {
        return users.verifierOf(password)
                .recover(NodeBusy.class, _ -> Promise.failed(EtcdError.BUSY.exception()));
    }

    @Override
    public Promise<Nothing> logIn(Call call, String name, String password) {
        Promise<User> user = call.exchange().client().logIn(name, password);
        return user.map(_ -> Nothing.NOTHING).recover(RuntimeException.class, this::refuseLogin);
    }

    private Promise<Nothing> refuseLogin(RuntimeException why) {
        throw (why instanceof NodeBusy ? EtcdError.BUSY : EtcdError.AUTH_FAILED).exception();
    }
}
