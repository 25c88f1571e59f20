package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.resp.RedisError;

/// Estimates how many different elements it has seen, in the string that Redis uses for that.
///
/// The string has `HYLL`, an encoding, three unused bytes and a cached count. Then come 16,384
/// registers: *dense* with six bits each, or *sparse* as runs.
///
/// Ertl, "New cardinality estimation algorithms for HyperLogLog sketches", the improved estimator.
final class HyperLogLog {
    private static final int INDEX_BITS = 14;
    static final int REGISTERS = 1 << INDEX_BITS;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final int REGISTER_BITS = 6;
    private static final Bytes MAGIC = Bytes.utf8("HYLL");
    private static final int HEADER_BYTES = 16;
    private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;

    /// Beyond either limit it becomes dense.
    private static final int MAX_SPARSE_BYTES = 3_000;

    private static final int MAX_SPARSE_RANK = 32;

    private final byte[] registers = new byte[REGISTERS];
    private boolean isDense;

    /// Adds all that the string has seen. Throws [RedisError] if it is no HyperLogLog.
    void merge(StringValue string) {
        int length = string.length();
        Bytes stored =
                length < HEADER_BYTES || length > HEADER_BYTES + 2 * REGISTERS
                        ? Bytes.EMPTY
                        : string.read();
        int encoding = stored.startsWith(MAGIC) ? stored.at(MAGIC.length()) : -1;
        if (encoding == 0 && length == DENSE_BYTES) mergeDense(stored);
        else if (encoding == 1) mergeSparse(stored);
        else throw new RedisError("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }

    /// Three bytes hold four registers, the lowest bits first.
    private void mergeDense(Bytes stored) {
        isDense = true;
        for (int at = HEADER_BYTES, index = 0; at < DENSE_BYTES; at += 3) {
            int bits =
                    (stored.at(at) & 0xff)
                            | (stored.at(at + 1) & 0xff) << 8
                            | (stored.at(at + 2) & 0xff) << 16;
            for (int i = 0; i < 4; i++) raise(index++, (bits >> (REGISTER_BITS * i)) & 63);
        }
    }

    /// A run is `00llllll` or `01llllll llllllll` for zeros, or `1vvvvvll`. Both count from 1.
    private void mergeSparse(Bytes stored) {
        int index = 0;
        for (int at = HEADER_BYTES; at < stored.length(); at++) {
            int code = stored.at(at) & 0xff;
            if (code < 0x40) index += code + 1;
            else if (code < 0x80 && ++at < stored.length())
                index += ((code & 63) << 8 | (stored.at(at) & 0xff)) + 1;
            else if (code < 0x80 || index + (code & 3) >= REGISTERS) throw corrupted();
            else
                for (int left = code & 3; left >= 0; left--) raise(index++, ((code >> 2) & 31) + 1);
        }
        if (index != REGISTERS) throw corrupted();
    }

    private static RedisError corrupted() {
        return new RedisError("INVALIDOBJ Corrupted HLL object detected");
    }

    /// Tells whether a register has changed.
    boolean add(Bytes element) {
        long hash = hash(element);
        return raise(
                (int) hash & (REGISTERS - 1),
                Long.numberOfTrailingZeros(hash >>> INDEX_BITS | 1L << RANK_BITS) + 1);
    }

    private boolean raise(int index, int rank) {
        if (registers[index] >= rank) return false;
        registers[index] = (byte) rank;
        isDense |= rank > MAX_SPARSE_RANK;
        return true;
    }

    /// MurmurHash64A with Redis's seed.
    private static long hash(Bytes element) {
        long factor = 0xc6a4a7935bd1e995L;
        long hash = 0xadc83b19L ^ (element.length() * factor);
        int whole = element.length() & ~7;
        for (int at = 0; at < whole; at += 8) {
            long word = Long.reverseBytes(element.longAt(at)) * factor;
            hash = (hash ^ ((word ^ (word >>> 47)) * factor)) * factor;
        }
        for (int at = whole; at < element.length(); at++)
            hash ^= (element.at(at) & 0xffL) << (8 * (at - whole));
        if (whole < element.length()) hash *= factor;
        hash = (hash ^ (hash >>> 47)) * factor;
        return hash ^ (hash >>> 47);
    }

    long count() {
        int[] byRank = new int[1 << REGISTER_BITS];
        for (byte rank : registers) byRank[rank]++;
        double all = REGISTERS;
        double sum = all * tau(1 - byRank[RANK_BITS + 1] / all);
        for (int rank = RANK_BITS; rank >= 1; rank--) sum = (sum + byRank[rank]) / 2;
        sum += all * sigma(byRank[0] / all);
        return Math.round(0.5 / StrictMath.log(2) * all * all / sum);
    }

    private static double sigma(double share) {
        if (share == 1) return Double.POSITIVE_INFINITY;
        double sum = share;
        for (double power = share, weight = 1, before = -1; sum != before; weight *= 2) {
            before = sum;
            power *= power;
            sum += power * weight;
        }
        return sum;
    }

    private static double tau(double share) {
        if (share == 0 || share == 1) return 0;
        double sum = 1 - share;
        for (double root = share, weight = 0.5, before = -1; sum != before; weight /= 2) {
            before = sum;
            root = StrictMath.sqrt(root);
            sum -= (1 - root) * (1 - root) * weight;
        }
        return sum / 3;
    }

    Bytes encode() {
        if (isDense) return dense();
        Bytes sparse = sparse();
        return sparse.length() > MAX_SPARSE_BYTES ? dense() : sparse;
    }

    /// The last bit says that no count is cached, so that `PFCOUNT` need not write.
    private static WireWriter header(int encoding, int capacity) {
        return new WireWriter(capacity).raw(MAGIC).i32(encoding << 24).i64(0x80);
    }

    private Bytes dense() {
        WireWriter out = header(0, DENSE_BYTES);
        for (int index = 0; index < REGISTERS; index += 4) {
            int bits = 0;
            for (int i = 0; i < 4; i++) bits |= registers[index + i] << (REGISTER_BITS * i);
            out.u8(bits & 0xff).u8((bits >> 8) & 0xff).u8(bits >> 16);
        }
        return out.take();
    }

    private Bytes sparse() {
        WireWriter out = header(1, 256);
        for (int index = 0; index < REGISTERS; ) {
            int rank = registers[index++];
            int further = 0;
            for (;
                    index < REGISTERS && registers[index] == rank && (rank == 0 || further < 3);
                    index++) further++;
            if (rank > 0) out.u8(0x80 | (rank - 1) << 2 | further);
            else if (further < 0x40) out.u8(further);
            else out.u8(0x40 | further >> 8).u8(further & 0xff);
        }
        return out.take();
    }
}
