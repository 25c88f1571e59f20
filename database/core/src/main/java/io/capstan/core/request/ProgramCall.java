package io.capstan.core.request;

/// What a request asks of a shard program.
///
/// @param kind the number of the program
/// @param keys the only keys that the program may read or write. The request goes to the shard of
///   the first, and grants and locks are checked for all.
@Internal
public record ProgramCall(int kind, KeyRange keys, Bytes arguments) {
    /// A call on all keys that begin with `prefix`.
    public static ProgramCall onPrefix(int kind, Bytes prefix, Bytes arguments) {
        return new ProgramCall(kind, new KeyRange(prefix, prefix.prefixEnd()), arguments);
    }

    public int bytes() {
        return keys.from().length() + keys.until().length() + arguments.length();
    }
}
