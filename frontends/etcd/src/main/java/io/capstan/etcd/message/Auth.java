package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of the service `etcdserverpb.Auth`.
public interface Auth {
    /// A request to authenticate or to change a password.
    record Credentials(String name, String password) {}

    record AuthenticateResponse(@Nullable Header header, String token) {}

    record StatusResponse(
            @Nullable Header header,
            boolean enabled,
            @Field(name = "authRevision", unsigned = true) long authRevision) {}

    record UserOptions(boolean noPassword) {}

    record UserAddRequest(String name, String password, @Nullable UserOptions options) {}

    /// A request to get or delete a user, or to add a role.
    record NameRequest(String name) {}

    /// A request to get or delete a role.
    record RoleRequest(String role) {}

    record GrantRoleRequest(String user, String role) {}

    record RevokeRoleRequest(String name, String role) {}

    record RolesResponse(@Nullable Header header, List<String> roles) {}

    record UsersResponse(@Nullable Header header, List<String> users) {}

    enum PermissionType {
        READ,
        WRITE,
        READWRITE,
        UNRECOGNIZED
    }

    record Permission(@Field(name = "permType") PermissionType type, Bytes key, Bytes rangeEnd) {
        public Keys keys() {
            return new Keys(key, rangeEnd);
        }
    }

    record RoleResponse(@Nullable Header header, List<Permission> perm) {}

    record GrantPermissionRequest(String name, @Nullable Permission perm) {}

    record RevokePermissionRequest(String role, Bytes key, Bytes rangeEnd) {}
}
