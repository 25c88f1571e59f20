package io.capstan.sql.type.network;

import io.capstan.core.Bytes;
import java.math.BigInteger;

/// A value of `inet` or `cidr`: an address of 32 or 128 bits (`width`), of which the first
/// `maskLength` name the network.
public record Inet(int width, BigInteger address, int maskLength) {
    public static final int V4_BITS = 32;
    public static final int V6_BITS = 128;

    public boolean isV4() {
        return width == V4_BITS;
    }

    public BigInteger hostMask() {
        return ones(width - maskLength);
    }

    public BigInteger netMask() {
        return ones(width).andNot(hostMask());
    }

    public Inet network() {
        return with(address.andNot(hostMask()));
    }

    /// The same mask with another address, of which only the lowest bits count.
    public Inet with(BigInteger newAddress) {
        return new Inet(width, newAddress.and(ones(width)), maskLength);
    }

    public Inet withMaskLength(int newLength) {
        return new Inet(width, address, newLength);
    }

    /// The number of leading bits in which the addresses agree.
    public int commonBits(Inet other) {
        return width - address.xor(other.address).bitLength();
    }

    public boolean contains(Inet other) {
        return width == other.width
                && maskLength <= other.maskLength
                && commonBits(other) >= maskLength;
    }

    public Bytes bytes() {
        byte[] padded = address.setBit(width).toByteArray();
        return Bytes.wrap(padded, 1, width / Byte.SIZE);
    }

    private static BigInteger ones(int count) {
        return BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE);
    }
}
