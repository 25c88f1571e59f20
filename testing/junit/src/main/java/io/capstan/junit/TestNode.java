package io.capstan.junit;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/// A node of a [TestCluster]. Its addresses stay the same when it restarts.
public final class TestNode {
    private final String json;

    TestNode(String json) {
        this.json = json;
    }

    /// `n1`, `n2` and so on.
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

    /// A new connection to this node alone. The driver must be on the class path.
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
        return field("cql");
    }

    public URI dynamoDbEndpoint() {
        return URI.create("http://" + field("dynamodb"));
    }

    public URI etcdEndpoint() {
        return URI.create("http://" + field("etcd"));
    }

    /// `HOST:PORT`.
    public String redisAddress() {
        return field("redis");
    }

    /// `HOST:PORT`.
    public String zookeeperAddress() {
        return field("zookeeper");
    }

    private String field(String name) {
        return FaultEndpoint.field(json, name);
    }

    @Override
    public String toString() {
        return name();
    }
}
