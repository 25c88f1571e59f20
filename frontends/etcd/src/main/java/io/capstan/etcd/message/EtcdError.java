package io.capstan.etcd.message;

/// The errors of etcd's API, with their gRPC status. Clients match the text, so it is etcd's. Where
/// etcd has no such error, the text starts with `capstan:`.
public enum EtcdError {
    EMPTY_KEY(3, "etcdserver: key is not provided"),
    KEY_NOT_FOUND(3, "etcdserver: key not found"),
    VALUE_PROVIDED(3, "etcdserver: value is provided"),
    LEASE_PROVIDED(3, "etcdserver: lease is provided"),
    TOO_MANY_OPERATIONS(3, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(3, "etcdserver: duplicate key given in txn request"),
    INVALID_SORT_OPTION(3, "etcdserver: invalid sort option"),
    REQUEST_TOO_LARGE(3, "etcdserver: request is too large"),
    COMPACTED(11, "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION(11, "etcdserver: mvcc: required revision is a future revision"),
    NO_SPACE(8, "etcdserver: mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(8, "etcdserver: too many requests"),
    LEASE_NOT_FOUND(5, "etcdserver: requested lease not found"),
    LEASE_EXISTS(9, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(11, "etcdserver: too large lease TTL"),
    MEMBER_NOT_FOUND(5, "etcdserver: member not found"),
    MEMBER_NOT_LEARNER(9, "etcdserver: can only promote a learner member"),
    NO_LEADER(14, "etcdserver: no leader"),
    NOT_LEADER(9, "etcdserver: not leader"),
    BAD_TRANSFEREE(9, "etcdserver: bad leader transferee"),
    TIMEOUT(14, "etcdserver: request timed out"),
    CORRUPT(15, "etcdserver: corrupt cluster"),
    ROOT_USER_MISSING(9, "etcdserver: root user does not exist"),
    ROOT_ROLE_MISSING(9, "etcdserver: root user does not have root role"),
    USER_EXISTS(9, "etcdserver: user name already exists"),
    USER_EMPTY(3, "etcdserver: user name is empty"),
    USER_NOT_FOUND(9, "etcdserver: user name not found"),
    ROLE_EXISTS(9, "etcdserver: role name already exists"),
    ROLE_NOT_FOUND(9, "etcdserver: role name not found"),
    ROLE_EMPTY(3, "etcdserver: role name is empty"),
    AUTH_FAILED(3, "etcdserver: authentication failed, invalid user ID or password"),
    PERMISSION_NOT_GIVEN(3, "etcdserver: permission not given"),
    PERMISSION_DENIED(7, "etcdserver: permission denied"),
    ROLE_NOT_GRANTED(9, "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GRANTED(9, "etcdserver: permission is not granted to the role"),
    AUTH_NOT_ENABLED(9, "etcdserver: authentication is not enabled"),
    INVALID_TOKEN(16, "etcdserver: invalid auth token"),
    INVALID_AUTH_MANAGEMENT(3, "etcdserver: invalid auth management"),
    SESSION_EXPIRED(2, "mutex: session is expired"),
    ELECTION_NOT_LEADER(2, "election: not leader"),
    ELECTION_NO_LEADER(2, "election: no leader"),
    MISSING_LEADER_KEY(2, "\"leader\" field must be provided"),
    KEY_TOO_LONG(3, "capstan: the key has more than 4000 bytes; shorten it"),
    TRANSACTION_TOO_LARGE(
            8,
            "capstan: the transaction reads or deletes too many keys; use Range or DeleteRange outside it, or compact deleted keys"),
    ANSWER_TOO_LARGE(8, "capstan: the answer is too large; read the range in pages with a limit"),
    NO_MEMORY(
            8,
            "capstan: the node has no memory for this call now; retry, read in pages with a limit, or raise memory_budget"),
    BUSY(14, "capstan: the node is busy; retry later"),
    DEFECT(
            13,
            "capstan: the call may or may not take effect: it met an internal error; see the node's log"),
    MIGRATING(9, "capstan: the keyspace takes no writes until `capstan migrate etcd` has finished"),
    NOT_EMPTY(9, "capstan: the keyspace has been written; migrate into one that has not"),
    NOT_MIGRATING(9, "capstan: this migration has ended, or another one has taken its place");

    private final int code;
    private final String text;

    EtcdError(int code, String text) {
        this.code = code;
        this.text = text;
    }

    public Status status() {
        return new Status(code, text);
    }

    /// How gRPC prints one of the errors that refuse a watch.
    public String text() {
        String name =
                this == INVALID_TOKEN
                        ? "Unauthenticated"
                        : this == PERMISSION_DENIED ? "PermissionDenied" : "InvalidArgument";
        return "rpc error: code = " + name + " desc = " + text;
    }

    public StatusException exception() {
        return new StatusException(status());
    }
}
