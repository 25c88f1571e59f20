package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.policy.FrontendCard;
import java.util.List;
import java.util.Optional;

/// All that code outside a gateway's module knows of it: its tables, cards, settings and port, and
/// what a restore leaves alone.
@Internal
public interface GatewayDescription
        extends GatewayTraits, FrontendCard.Source, ClusterSetting.Source {
    /// The port of a gateway.
    ///
    /// @param server the system whose clients connect
    /// @param usualNumber where they expect it
    /// @param isOverHttp otherwise they speak a protocol of their own over TCP
    record Port(String server, int usualNumber, boolean isOverHttp) {}

    Port port();

    /// Whether its protocol can tell clients only IP addresses of other nodes.
    default boolean advertisesOnlyIpAddresses() {
        return false;
    }

    @Override
    default List<ClusterSetting> settings() {
        return List.of();
    }

    /// Whether it hides some rows from those whom grants allow to read its table.
    default boolean hasOwnAccessLists() {
        return false;
    }

    /// What the operator must know if a restore drops these tables.
    default Optional<String> warningOfDrop(List<String> tables) {
        return Optional.empty();
    }

    /// Whether its programs heed the [LoadingMark].
    default boolean closesInRestore() {
        return false;
    }

    /// The keys at which the [LoadingMark] closes the table. None if each of its partitions has
    /// one, and is also closed without it.
    default List<Bytes> markKeys(String table) {
        return List.of(LoadingMark.KEY);
    }

    /// The next number that a partition gives out. Those of two `incarnation`s are unrelated.
    record Counter(long incarnation, long next) {}

    /// For the numbers that should leap no further in a restore than they must.
    interface Counters {
        /// Reads the row that the [LoadingMark] replaces.
        Counter in(Bytes state);

        /// What an operator must know if they leap by the clock, to `firstNumber`.
        String noticeOfLeap(long firstNumber);
    }

    default Optional<Counters> counters(String table) {
        return Optional.empty();
    }

    /// Whether the table describes the present, so that a restore neither writes nor drops it.
    default boolean staysInRestore(String table) {
        return false;
    }

    /// The same for one row.
    default boolean staysInRestore(String table, Bytes key) {
        return false;
    }
}
