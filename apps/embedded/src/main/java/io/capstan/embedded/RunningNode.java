package io.capstan.embedded;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;

/// A node of a [RunningCluster]. Its addresses stay the same when it restarts.
public class RunningNode {
    /// By the names in the console's JSON. What the node does not have is empty.
    private final Map<String, String> fields;

    RunningNode(Map<String, String> fields) {
        this.fields = fields;
    }

    protected RunningNode(RunningNode same) {
        this(same.fields);
    }

    /// `n1`, `n2` and so on. The only node of a named folder is `local`.
    public String name() {
        return field("name");
    }

    /// Empty in a cluster without regions.
    public String region() {
        return field("region");
    }

    /// For PostgreSQL's JDBC driver. It names the user, who needs no password.
    public String jdbcUrl() {
        return jdbcUrl("capstan");
    }

    public String jdbcUrl(String database) {
        return "jdbc:postgresql://"
                + sqlAddress()
                + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8)
                + "?user=capstan";
    }

    /// A new connection to this node alone.
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(jdbcUrl());
    }

    /// `HOST:PORT` for the Java client and for `--server`.
    public String address() {
        return field("address");
    }

    /// `HOST:PORT`.
    public String sqlAddress() {
        return field("sql");
    }

    /// `HOST:PORT`.
    public String cqlAddress() {
        return gateway("cql");
    }

    public URI dynamoDbEndpoint() {
        return URI.create("http://" + gateway("dynamodb"));
    }

    public URI etcdEndpoint() {
        return URI.create("http://" + gateway("etcd"));
    }

    /// `HOST:PORT`.
    public String redisAddress() {
        return gateway("redis");
    }

    /// `HOST:PORT`.
    public String zookeeperAddress() {
        return gateway("zookeeper");
    }

    /// `host:port` for `bootstrap.servers`.
    public String kafkaAddress() {
        return gateway("kafka");
    }

    private String field(String name) {
        return fields.getOrDefault(name, "");
    }

    private String gateway(String name) {
        if (field(name).isEmpty())
            throw new IllegalStateException(
                    name() + " has no port for " + name + "; start the cluster with gateways()");
        return field(name);
    }

    @Override
    public String toString() {
        return name();
    }
}
