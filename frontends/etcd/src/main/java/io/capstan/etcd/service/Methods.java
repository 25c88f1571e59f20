package io.capstan.etcd.service;

import io.capstan.core.access.Privilege;
import io.capstan.etcd.auth.Access;
import io.capstan.etcd.auth.Accounts;
import io.capstan.etcd.auth.AuthService;
import io.capstan.etcd.auth.Tokens;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.call.Method;
import io.capstan.etcd.call.Method.Handler;
import io.capstan.etcd.call.Method.Shape;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.Concurrency;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Migration;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.space.Quota;
import io.capstan.etcd.watch.WatchStream;
import io.capstan.etcd.watch.Watchers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// All methods of the API, by their paths in gRPC and in JSON.
public final class Methods {
    private static final List<String> JSON_VERSIONS = List.of("/v3/", "/v3beta/", "/v3alpha/");

    private final Map<String, Method<?>> byGrpcPath = new LinkedHashMap<>();
    private final Map<String, Method<?>> byJsonPath = new LinkedHashMap<>();
    private String service = "";

    public Methods(Keyspace keyspace, Accounts accounts, Tokens tokens, Quota quota) {
        Access access = new Access(accounts);
        Watchers watchers = new Watchers(keyspace);
        LeaseService leases = new LeaseService(keyspace, access, quota);
        addKv(new KvService(keyspace, access, leases, quota));
        service = "etcdserverpb.Watch";
        add(
                "Watch",
                "watch",
                Watch.WatchRequest.class,
                Watch.WatchResponse.class,
                Shape.BOTH_STREAMED,
                call ->
                        new WatchStream(
                                call,
                                keyspace,
                                watchers,
                                keys -> access.allows(call, Privilege.READ, keys)));
        addLeases(leases);
        addConcurrency(new ConcurrencyService(keyspace, watchers, access, leases, quota));
        addCluster(new ClusterService(keyspace, access));
        addAuth(new AuthService(keyspace, accounts, access, tokens));
    }

    public @Nullable Method<?> ofGrpc(String path) {
        return byGrpcPath.get(path);
    }

    public @Nullable Method<?> ofJson(String path) {
        return byJsonPath.get(path);
    }

    private void addKv(KvService kv) {
        service = "etcdserverpb.KV";
        unary("Range", "kv/range", Kv.RangeRequest.class, Kv.RangeResponse.class, kv::range);
        unary("Put", "kv/put", Kv.PutRequest.class, Kv.PutResponse.class, kv::put);
        unary(
                "DeleteRange",
                "kv/deleterange",
                Kv.DeleteRangeRequest.class,
                Kv.DeleteRangeResponse.class,
                kv::deleteRange);
        unary("Txn", "kv/txn", Kv.TxnRequest.class, Kv.TxnResponse.class, kv::txn);
        unary(
                "Compact",
                "kv/compaction",
                Kv.CompactionRequest.class,
                Header.Only.class,
                kv::compact);
    }

    private void addLeases(LeaseService leases) {
        service = "etcdserverpb.Lease";
        unary(
                "LeaseGrant",
                "lease/grant",
                Lease.GrantRequest.class,
                Lease.Granted.class,
                leases::grant);
        unary(
                "LeaseRevoke",
                "lease/revoke kv/lease/revoke",
                Lease.Id.class,
                Header.Only.class,
                leases::revoke);
        add(
                "LeaseKeepAlive",
                "lease/keepalive",
                Lease.Id.class,
                Lease.Granted.class,
                Shape.BOTH_STREAMED,
                leases::keepAlive);
        unary(
                "LeaseTimeToLive",
                "lease/timetolive kv/lease/timetolive",
                Lease.TimeToLiveRequest.class,
                Lease.TimeToLiveResponse.class,
                leases::timeToLive);
        unary(
                "LeaseLeases",
                "lease/leases kv/lease/leases",
                Header.Empty.class,
                Lease.LeasesResponse.class,
                leases::list);
    }

    private void addConcurrency(ConcurrencyService both) {
        service = "v3lockpb.Lock";
        unary(
                "Lock",
                "lock/lock",
                Concurrency.LockRequest.class,
                Concurrency.LockResponse.class,
                both::lock);
        unary(
                "Unlock",
                "lock/unlock",
                Concurrency.UnlockRequest.class,
                Header.Only.class,
                both::unlock);
        service = "v3electionpb.Election";
        unary(
                "Campaign",
                "election/campaign",
                Concurrency.CampaignRequest.class,
                Concurrency.CampaignResponse.class,
                both::campaign);
        unary(
                "Proclaim",
                "election/proclaim",
                Concurrency.ProclaimRequest.class,
                Header.Only.class,
                both::proclaim);
        unary(
                "Leader",
                "election/leader",
                Concurrency.LeaderRequest.class,
                Concurrency.LeaderResponse.class,
                both::leader);
        add(
                "Observe",
                "election/observe",
                Concurrency.LeaderRequest.class,
                Concurrency.LeaderResponse.class,
                Shape.STREAMED_ANSWER,
                call -> (request, encoded) -> both.observe(call, request, encoded));
        unary(
                "Resign",
                "election/resign",
                Concurrency.ResignRequest.class,
                Header.Only.class,
                both::resign);
    }

    private void addCluster(ClusterService cluster) {
        service = "etcdserverpb.Cluster";
        unary(
                "MemberList",
                "cluster/member/list",
                Header.Empty.class,
                Cluster.MemberListResponse.class,
                cluster::members);
        unary(
                "MemberAdd",
                "cluster/member/add",
                Header.Empty.class,
                Header.Only.class,
                cluster::addMember);
        unary(
                "MemberRemove",
                "cluster/member/remove",
                Cluster.MemberRequest.class,
                Header.Only.class,
                cluster::changeMember);
        unary(
                "MemberUpdate",
                "cluster/member/update",
                Cluster.MemberRequest.class,
                Header.Only.class,
                cluster::changeMember);
        unary(
                "MemberPromote",
                "cluster/member/promote",
                Cluster.MemberRequest.class,
                Header.Only.class,
                cluster::promoteMember);
        service = "etcdserverpb.Maintenance";
        unary(
                "Alarm",
                "maintenance/alarm",
                Cluster.AlarmRequest.class,
                Cluster.AlarmResponse.class,
                cluster::alarm);
        unary(
                "Status",
                "maintenance/status",
                Header.Empty.class,
                Cluster.StatusResponse.class,
                cluster::status);
        unary(
                "Defragment",
                "maintenance/defragment",
                Header.Empty.class,
                Header.Only.class,
                cluster::defragment);
        unary(
                "Hash",
                "maintenance/hash",
                Cluster.HashRequest.class,
                Cluster.HashResponse.class,
                cluster::hash);
        unary(
                "HashKV",
                "maintenance/hashkv",
                Cluster.HashRequest.class,
                Cluster.HashResponse.class,
                cluster::hash);
        unary(
                "Snapshot",
                "maintenance/snapshot",
                Header.Empty.class,
                Header.Only.class,
                cluster::snapshot);
        unary(
                "MoveLeader",
                "maintenance/transfer-leadership",
                Cluster.MoveLeaderRequest.class,
                Header.Only.class,
                cluster::moveLeader);
        service = "capstan.Migration";
        unary(
                "Import",
                "capstan/import",
                Migration.ImportRequest.class,
                Header.Only.class,
                cluster::load);
    }

    private void addAuth(AuthService auth) {
        service = "etcdserverpb.Auth";
        unary("AuthEnable", "auth/enable", Header.Empty.class, Header.Only.class, auth::enable);
        unary("AuthDisable", "auth/disable", Header.Empty.class, Header.Only.class, auth::disable);
        unary(
                "AuthStatus",
                "auth/status",
                Header.Empty.class,
                Auth.StatusResponse.class,
                auth::status);
        unary(
                "Authenticate",
                "auth/authenticate",
                Auth.Credentials.class,
                Auth.AuthenticateResponse.class,
                auth::authenticate);
        unary(
                "UserAdd",
                "auth/user/add",
                Auth.UserAddRequest.class,
                Header.Only.class,
                auth::addUser);
        unary(
                "UserGet",
                "auth/user/get",
                Auth.NameRequest.class,
                Auth.RolesResponse.class,
                auth::getUser);
        unary(
                "UserList",
                "auth/user/list",
                Header.Empty.class,
                Auth.UsersResponse.class,
                auth::listUsers);
        unary(
                "UserDelete",
                "auth/user/delete",
                Auth.NameRequest.class,
                Header.Only.class,
                auth::deleteUser);
        unary(
                "UserChangePassword",
                "auth/user/changepw",
                Auth.Credentials.class,
                Header.Only.class,
                auth::changePassword);
        unary(
                "UserGrantRole",
                "auth/user/grant",
                Auth.GrantRoleRequest.class,
                Header.Only.class,
                auth::grantRole);
        unary(
                "UserRevokeRole",
                "auth/user/revoke",
                Auth.RevokeRoleRequest.class,
                Header.Only.class,
                auth::revokeRole);
        unary("RoleAdd", "auth/role/add", Auth.NameRequest.class, Header.Only.class, auth::addRole);
        unary(
                "RoleGet",
                "auth/role/get",
                Auth.RoleRequest.class,
                Auth.RoleResponse.class,
                auth::getRole);
        unary(
                "RoleList",
                "auth/role/list",
                Header.Empty.class,
                Auth.RolesResponse.class,
                auth::listRoles);
        unary(
                "RoleDelete",
                "auth/role/delete",
                Auth.RoleRequest.class,
                Header.Only.class,
                auth::deleteRole);
        unary(
                "RoleGrantPermission",
                "auth/role/grant",
                Auth.GrantPermissionRequest.class,
                Header.Only.class,
                auth::grantPermission);
        unary(
                "RoleRevokePermission",
                "auth/role/revoke",
                Auth.RevokePermissionRequest.class,
                Header.Only.class,
                auth::revokePermission);
    }

    private <Q extends Record> void unary(
            String name,
            String jsonPaths,
            Class<Q> request,
            Class<? extends Record> response,
            Handler<Q> handler) {
        add(
                name,
                jsonPaths,
                request,
                response,
                Shape.UNARY,
                call -> (message, encoded) -> handler.handle(call, message, encoded));
    }

    private <Q extends Record> void add(
            String name,
            String jsonPaths,
            Class<Q> request,
            Class<? extends Record> response,
            Shape shape,
            Function<Call, Method.Receiver<Q>> open) {
        Method<Q> method = new Method<>(service, name, request, response, shape, open);
        byGrpcPath.put("/" + service + "/" + name, method);
        for (String path : jsonPaths.split(" ", -1))
            for (String version : JSON_VERSIONS) byJsonPath.put(version + path, method);
    }
}
