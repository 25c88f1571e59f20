package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// A connection to one node, which uses the table `verify` in one of its card's modes. Keys and
/// values are words that need no quoting. Every method may throw a [WireFailure], after which the
/// session must be closed.
public interface WireSession extends AutoCloseable {
    /// `mode`: the name of an [io.capstan.core.policy.AccessMode]. `timeout`: for each request.
    static WireSession open(Frontend frontend, Address node, String mode, Duration timeout) {
        return switch (frontend) {
            case SQL -> new SqlSession(node, mode, timeout);
            case CQL -> new CqlSession(new CqlConnection(node, timeout), mode);
            case DYNAMODB -> new DynamoSession(new JsonPosts(node, timeout), mode);
            case ETCD -> new EtcdSession(new JsonPosts(node, timeout), mode);
            case REDIS -> new RedisSession(new RespConnection(node, timeout), mode);
            case ZOOKEEPER -> new ZnodeSession(new JuteConnection(node, timeout));
            case KAFKA -> new TopicSession(node, timeout);
        };
    }

    /// Creates the table as this protocol's users do, with these options of a policy.
    void createTable(SortedMap<String, String> options);

    Optional<String> get(String key);

    void put(String key, String value);

    /// False if it found no row, and so wrote nothing.
    boolean delete(String key);

    boolean compareAndSet(String key, Optional<String> expected, String value);

    /// Writes all rows or none.
    void putAll(List<String> keys, String value);

    /// Like [#put], with a value from a sequence if the protocol has them.
    default void putNumbered(String key, String value) {
        put(key, value);
    }

    /// Takes over what that session has seen; false if the protocol has no way to.
    default boolean continueFrom(WireSession earlier) {
        return false;
    }

    @Override
    void close();
}
