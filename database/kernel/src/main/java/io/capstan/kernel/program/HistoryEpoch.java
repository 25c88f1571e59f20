package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;

/// The row that tells the programs of a partition when its history last broke: at a restore or a
/// recovery. Clients may have seen numbers that the partition's counters no longer know of, so a
/// counter leaps to [#firstNumber]. That assumes that the old cluster has stopped.
///
/// The time is the row's value, so an online copy carries it and begins no epoch. Backups leave the
/// row out. Programs read it with [ProgramRows#epoch].
@Internal
public final class HistoryEpoch {
    /// After the gateways' own keys, and before the deadlines.
    private static final Bytes MARKER = Bytes.wrap(new byte[] {-1, -1, 'b'});

    private HistoryEpoch() {}

    /// Whether the table's programs give out numbers. Such a table has few partitions.
    public static boolean isKeptIn(String table, TablePolicy policy) {
        return TableProtocol.of(policy).has(Trait.TRANSACTIONS)
                && Gateways.keeping(table, TableProtocol.of(policy).keepsPrefixes())
                        .filter(gateway -> gateway.keepsEpochs(table))
                        .isPresent();
    }

    public static Bytes key(Bytes keyInPartition) {
        return Partitions.prefixOf(keyInPartition).concat(MARKER);
    }

    public static boolean isKey(Bytes key) {
        return key.length() == Partitions.PREFIX_BYTES + MARKER.length() && key.equals(key(key));
    }

    /// The write that begins an epoch.
    public static Mutation.Put begin(Bytes keyInPartition, HybridTime time) {
        return new Mutation.Put(key(keyInPartition), Bytes.ofLong(time.value()));
    }

    /// The same, if no client can have seen a number from `firstNumber` on. Only the programs that
    /// use [#firstNumberIn] heed that.
    public static Mutation.Put begin(Bytes keyInPartition, HybridTime time, long firstNumber) {
        return new Mutation.Put(
                key(keyInPartition), Bytes.ofLong(time.value()).concat(Bytes.ofLong(firstNumber)));
    }

    /// The lowest number that a partition with this value of the row may give out.
    public static long firstNumberIn(Bytes value) {
        return value.length() > Long.BYTES
                ? value.longAt(Long.BYTES)
                : firstNumber(new HybridTime(value.longAt(0)));
    }

    /// The epoch's time in microseconds, which no partition reaches by counting.
    public static long firstNumber(HybridTime epoch) {
        return epoch.millis() * 1000;
    }
}
