package io.capstan.sql.function.crypto;

import io.capstan.core.Bytes;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.UUID;

/// The UUIDs of `uuid-ossp` that are made of a time or a name (RFC 4122).
final class UuidFunctions {
    /// From 1582-10-15 to 1970-01-01, in units of 100 ns.
    private static final long UNIX_EPOCH_TICKS = 0x01B2_1DD2_1381_4000L;

    private static final long MULTICAST_BIT = 1L << 40;

    private UuidFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.scalar("uuid_nil() uuid", _ -> new UUID(0, 0));
        registry.scalar("uuid_ns_dns() uuid", _ -> namespace(0));
        registry.scalar("uuid_ns_url() uuid", _ -> namespace(1));
        registry.scalar("uuid_ns_oid() uuid", _ -> namespace(2));
        registry.scalar("uuid_ns_x500() uuid", _ -> namespace(4));
        registry.scalar("uuid_generate_v3(uuid, text) uuid", a -> ofName(a, "md5", 3));
        registry.scalar("uuid_generate_v5(uuid, text) uuid", a -> ofName(a, "sha1", 5));
        registry.volatileResult().scalar("uuid_generate_v1() uuid", a -> ofTime(a.context()));
        registry.volatileResult().scalar("uuid_generate_v1mc() uuid", a -> ofTime(a.context()));
        registry.batchable("uuid_generate_v1", "uuid_generate_v1mc");
    }

    private static UUID namespace(int number) {
        return UUID.fromString("6ba7b81" + number + "-9dad-11d1-80b4-00c04fd430c8");
    }

    private static UUID ofName(Arguments a, String algorithm, int version) {
        var namespace = (UUID) a.value(0);
        MessageDigest hash = CryptoFunctions.algorithm(algorithm);
        hash.update(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(namespace.getMostSignificantBits())
                        .putLong(namespace.getLeastSignificantBits())
                        .array());
        ByteBuffer digest = ByteBuffer.wrap(hash.digest(Bytes.utf8(a.text(1)).toArray()));
        return marked(digest.getLong(), digest.getLong(), version);
    }

    /// The node is always a random one, so no address of the machine shows.
    private static UUID ofTime(FunctionContext context) {
        long ticks = context.clockUnixMicros() * 10 + UNIX_EPOCH_TICKS;
        return marked(
                (ticks << 32) | ((ticks >>> 16) & 0xffff_0000L) | (ticks >>> 48),
                context.randomLong() | MULTICAST_BIT,
                1);
    }

    private static UUID marked(long high, long low, int version) {
        return new UUID(
                (high & ~0xf000L) | ((long) version << 12), (low & (-1L >>> 2)) | Long.MIN_VALUE);
    }
}
