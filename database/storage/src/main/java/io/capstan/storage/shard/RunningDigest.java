package io.capstan.storage.shard;

import io.capstan.core.Bytes;

/// A running 64-bit digest of a sequence of bytes and numbers; equal sequences give equal digests.
/// It is part of the data format (snapshots contain history digests) and never changes. It does not
/// protect against deliberate collisions.
///
/// The mixer is SplitMix64's. Steele, Lea, Flood (2014), figure 16.
final class RunningDigest {
    private long state;

    RunningDigest(long start) {
        state = start;
    }

    long value() {
        return state;
    }

    RunningDigest add(long number) {
        state = next(state, number);
        return this;
    }

    // These steps are short enough for the compiler to inline them under a node's limits.
    private static long next(long state, long number) {
        long z = mix(state * 0x9e3779b97f4a7c15L + number);
        return z ^ (z >>> 31);
    }

    private static long mix(long input) {
        long z = (input ^ (input >>> 30)) * 0xbf58476d1ce4e5b9L;
        return (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    }

    RunningDigest add(Bytes bytes) {
        return addFrom(next(state, bytes.length()), bytes, 0);
    }

    /// The same as [#add(Bytes)] of both together.
    RunningDigest add(byte first, Bytes rest) {
        if (rest.length() < Long.BYTES) {
            long all = first & 0xff;
            for (int at = 0; at < rest.length(); at++) all = all << 8 | (rest.at(at) & 0xff);
            add(rest.length() + 1L).add(all);
            return rest.length() + 1 == Long.BYTES ? add(0) : this;
        }
        long head = ((long) first << (Long.SIZE - Byte.SIZE)) | (rest.longAt(0) >>> Byte.SIZE);
        return addFrom(next(next(state, rest.length() + 1L), head), rest, Long.BYTES - 1);
    }

    private RunningDigest addFrom(long start, Bytes bytes, int from) {
        long running = start;
        int at = from;
        for (; at + Long.BYTES <= bytes.length(); at += Long.BYTES)
            running = next(running, bytes.longAt(at));
        long rest = 0;
        for (; at < bytes.length(); at++) rest = rest << 8 | (bytes.at(at) & 0xff);
        state = running;
        return add(rest);
    }
}
