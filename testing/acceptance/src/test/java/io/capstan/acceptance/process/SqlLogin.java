package io.capstan.acceptance.process;

import io.capstan.cli.sql.ShellSocketFactory;
import io.capstan.client.net.Address;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.AbstractStringAssert;

/// Where and as whom to open a [SqlSession]. Statements use the simple protocol, as those of `psql`
/// do, unless they are prepared.
public record SqlLogin(
        ProcessCluster cluster, Address address, String database, Map<String, String> properties) {
    static SqlLogin to(ProcessCluster cluster, Address address) {
        String user = cluster.certificates().isPresent() ? "root" : "capstan";
        return new SqlLogin(
                cluster,
                address,
                "capstan",
                Map.of(
                        "user",
                        user,
                        "preferQueryMode",
                        "extendedForPrepared",
                        "prepareThreshold",
                        "1",
                        "assumeMinServerVersion",
                        "15",
                        "sslResponseTimeout",
                        "60000"));
    }

    public SqlLogin as(String user) {
        return with("user", user);
    }

    public SqlLogin in(String otherDatabase) {
        return new SqlLogin(cluster, address, otherDatabase, properties);
    }

    /// Sets a property of the JDBC driver.
    public SqlLogin with(String property, String value) {
        Map<String, String> changed = new HashMap<>(properties);
        changed.put(property, value);
        return new SqlLogin(cluster, address, database, changed);
    }

    /// The session ends with the cluster at the latest.
    public SqlSession open() {
        return cluster.closeLater(new SqlSession(this::connect));
    }

    private Connection connect() throws SQLException {
        Properties all = new Properties();
        all.putAll(properties);
        cluster.certificates()
                .ifPresent(certs ->
                        all.putAll(
                                ShellSocketFactory.properties(
                                        certs, cluster.credentials(all.getProperty("user")))));
        return DriverManager.getConnection("jdbc:postgresql://" + address + "/" + database, all);
    }

    /// [SqlSession#run] on a new connection.
    public String run(String... statements) {
        try (SqlSession session = new SqlSession(this::connect)) {
            return session.run(statements);
        }
    }

    /// [SqlSession#fails] on a new connection.
    public AbstractStringAssert<?> fails(String... statements) {
        try (SqlSession session = new SqlSession(this::connect)) {
            return session.fails(statements);
        }
    }

    public long number(String query) {
        return Long.parseLong(run(query));
    }
}
