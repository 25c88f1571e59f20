package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.wire.WireWriter;
import java.nio.ByteBuffer;

/// The keys of a shard's rows in the node's store. Every key starts with the shard (8 bytes), the
/// state generation (8) and a section (1). The first two form a *space*.
///
/// | section | generation | rest of the key | value |
/// | --- | --- | --- | --- |
/// | `p` | 0 | | pointer: active generation, replica, index of its snapshot |
/// | `i` | 0 | | progress of a snapshot being installed |
/// | `o` | 0 | generation | empty: this generation is being deleted |
/// | `s` | 0 | generation and section, user's space | empty: a claim ([SectionClaims]) |
/// | `b` | 0 | generation | a [KeptState] |
/// | `a` | n | | applied: index, term, stamp, history |
/// | `c` | n | time, first routing key | a [ClearedRange] |
/// | `d` | n | | descriptor |
/// | `e` | n | | in memory tables: the fence of the state's [io.capstan.kernel.log.EmptyState] |
/// | `f` | n | | the epoch in which the shard was frozen for a merge |
/// | `l` | n | | where `v`, `t` and `g` lie after a split or merge ([StateLayout]) |
/// | `l` | n | `c` | the [CleanMark] |
/// | `r` | n | client | dedup record |
/// | `v` | n | routing key, escaped; inverted time | a version of a row |
/// | `k` | n | | a time from which on no version has been removed |
/// | `w` | n | routing key | a row with all its versions, in leaderless tables |
/// | `n` | n | routing key, escaped; inverted number | one of a large row's [RowPieces] |
/// | `m` | n | writer's replica, epoch, number | the keys that a mutation wrote |
/// | `h` | n | | the mutations held |
/// | `x` | n | attempt, part | a prepared part of a transaction |
/// | `y` | n | attempt | the shard's vote in a three-phase commit |
/// | `q` | n | transaction | its [StagedPart] |
/// | `z` | n | transaction, row, number | its [StagedRows] |
/// | `t` | n | transaction: start, nonce | its outcome |
/// | `g` | n | transaction | its commit, and others of the same start ([GroupedCommits]) |
/// | `g` | n | `01`, transaction | the same for [BriefCommits] |
/// | `u` | n | transaction | a commit that other shards have yet to finish |
///
/// A zero byte in a routing key is written as `00 ff`, and its end as `00 01`, so that keys of
/// different lengths keep their order. The time is inverted, so that the newest version comes
/// first.
final class StoreKeys {
    static final byte POINTER = 'p';
    static final byte INSTALL = 'i';
    static final byte OBSOLETE = 'o';
    static final byte CLAIMS = 's';
    static final byte KEPT = 'b';
    static final byte FROZEN = 'f';
    static final byte LAYOUT = 'l';
    static final byte APPLIED = 'a';
    static final byte DESCRIPTOR = 'd';
    static final byte DEDUP = 'r';
    static final byte VERSIONS = 'v';
    static final byte MERGED = 'w';
    static final byte PIECES = 'n';
    static final byte MUTATIONS = 'm';
    static final byte HELD = 'h';
    static final byte PREPARED = 'x';
    static final byte VOTES = 'y';
    static final byte STAGED_PARTS = 'q';
    static final byte STAGED_ROWS = 'z';
    static final byte OUTCOMES = 't';
    static final byte GROUPED_COMMITS = 'g';
    static final byte UNFINISHED = 'u';
    static final byte GC_HORIZON = 'k';
    static final byte CLEARED = 'c';
    static final byte FENCE = 'e';

    /// The generation number for data that outlives the generations.
    static final long NO_GENERATION = 0;

    /// Shard and generation.
    static final int SPACE = 16;

    /// Shard, generation, section.
    static final int PREFIX = 17;

    private static final int END = 2;

    /// All but the highest bit of each byte.
    private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;

    private StoreKeys() {}

    static Bytes section(ShardId shard, long generation, byte section) {
        return Bytes.wrap(prefix(shard, generation, section, 0).array());
    }

    /// The prefix of all rows of a generation.
    static Bytes generation(ShardId shard, long generation) {
        return Bytes.wrap(
                ByteBuffer.allocate(16).putLong(shard.value()).putLong(generation).array());
    }

    static Bytes section(Bytes space, byte section) {
        return space.concat(Bytes.wrap(new byte[] {section}));
    }

    /// A further space of a generation. Its `number` takes the upper half of the generation's 8
    /// bytes.
    static Bytes addedSpace(ShardId shard, long generation, int number) {
        return generation(shard, (long) number << Integer.SIZE | generation);
    }

    /// The generation that made the space with these 8 bytes after the shard.
    static long generationOfSpace(long space) {
        return space & 0xffff_ffffL;
    }

    static Bytes obsolete(ShardId shard, long generation) {
        return Bytes.wrap(prefix(shard, NO_GENERATION, OBSOLETE, 8).putLong(generation).array());
    }

    static Bytes dedup(ShardId shard, long generation, ClientId client) {
        return Bytes.wrap(prefix(shard, generation, DEDUP, 8).putLong(client.value()).array());
    }

    /// The rest of a key that names a transaction.
    static Bytes transaction(TransactionId id) {
        return Bytes.wrap(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.startMillis())
                        .putLong(id.nonce())
                        .array());
    }

    static Bytes version(Bytes versions, Bytes routingKey, HybridTime stamp) {
        return row(versions, routingKey, 1, ~stamp.value(), true);
    }

    /// Writes the same bytes as [#version].
    static void writeVersion(Bytes versions, Bytes routingKey, HybridTime stamp, WireWriter out) {
        out.raw(versions);
        for (int i = 0; i < routingKey.length(); i++) {
            byte next = routingKey.at(i);
            out.u8(next);
            if (next == 0) out.u8(0xff);
        }
        out.u8(0).u8(1).i64(~stamp.value());
    }

    /// Just before all versions of a row.
    static Bytes firstVersion(Bytes versions, Bytes routingKey) {
        return row(versions, routingKey, 1, 0, false);
    }

    /// Just after all versions of a row.
    static Bytes afterVersions(Bytes versions, Bytes routingKey) {
        return row(versions, routingKey, 2, 0, false);
    }

    /// Just after all versions of this version's row.
    static Bytes afterRowOf(Bytes versionKey) {
        return versionKey.slice(0, versionKey.length() - Long.BYTES).prefixEnd();
    }

    /// The [#firstVersion] of the lowest row that could follow this version's.
    static Bytes nextRowAfter(Bytes versionKey) {
        return firstVersion(
                versionKey.slice(0, PREFIX), DeletedRanges.after(routingKey(versionKey)));
    }

    static Bytes withStamp(Bytes versionKey, HybridTime stamp) {
        return versionKey
                .slice(0, versionKey.length() - Long.BYTES)
                .concat(Bytes.ofLong(~stamp.value()));
    }

    static HybridTime stamp(Bytes versionKey) {
        return new HybridTime(~versionKey.longAt(versionKey.length() - Long.BYTES));
    }

    /// The routing key of a version's key.
    static Bytes routingKey(Bytes versionKey) {
        int end = versionKey.length() - Long.BYTES - END;
        int zero = nextZero(versionKey, PREFIX);
        if (zero >= end) return versionKey.slice(PREFIX, end);
        byte[] plain = versionKey.toArray(PREFIX, end);
        int length = zero + 1 - PREFIX;
        // Each zero is followed by a byte that escapes it.
        for (int from = zero + 2; from < end; from = zero + 2) {
            zero = nextZero(versionKey, from);
            int count = Math.min(zero + 1, end) - from;
            System.arraycopy(plain, from - PREFIX, plain, length, count);
            length += count;
        }
        return Bytes.wrap(plain, 0, length);
    }

    /// Tests eight bytes at once. The zero that ends the routing key has a whole stamp behind it.
    private static int nextZero(Bytes versionKey, int from) {
        for (int at = from; ; at += Long.BYTES) {
            long word = versionKey.longAt(at);
            long zeros = ~(((word & LOW_BITS) + LOW_BITS) | word | LOW_BITS);
            if (zeros != 0) return at + Long.numberOfLeadingZeros(zeros) / Byte.SIZE;
        }
    }

    /// The routing key of the row at a bound of a scan over versions; empty for their start.
    static Bytes rowOfBound(Bytes bound) {
        WireWriter plain = new WireWriter(bound.length());
        for (int i = PREFIX; i < bound.length(); i++) {
            byte next = bound.at(i);
            if (next == 0 && bound.at(++i) != (byte) 0xff) break;
            plain.u8(next & 0xff);
        }
        return plain.take();
    }

    /// Whether two version keys are of one row.
    static boolean sameRow(Bytes one, Bytes other) {
        return one.length() == other.length()
                && one.startsWith(other.slice(0, other.length() - Long.BYTES));
    }

    private static Bytes row(
            Bytes versions, Bytes routingKey, int end, long inverted, boolean timed) {
        byte[] plain = routingKey.toArray();
        int length = plain.length;
        int zeros = 0;
        for (byte each : plain) if (each == 0) zeros++;
        byte[] key = new byte[PREFIX + length + zeros + END + (timed ? Long.BYTES : 0)];
        versions.copyTo(key, 0);
        if (zeros == 0) routingKey.copyTo(key, PREFIX);
        else copyEscaped(plain, key);
        int at = PREFIX + length + zeros;
        key[at++] = 0;
        key[at++] = (byte) end;
        if (timed) ByteBuffer.wrap(key).putLong(at, inverted);
        return Bytes.wrap(key);
    }

    private static void copyEscaped(byte[] routingKey, byte[] key) {
        int at = PREFIX;
        for (byte each : routingKey) {
            key[at++] = each;
            if (each == 0) key[at++] = (byte) 0xff;
        }
    }

    private static ByteBuffer prefix(ShardId shard, long generation, byte section, int more) {
        return ByteBuffer.allocate(PREFIX + more)
                .putLong(shard.value())
                .putLong(generation)
                .put(section);
    }
}
