package io.capstan.etcd.message;

import org.jspecify.annotations.Nullable;

/// The first field of every answer.
public record Header(
        @Field(unsigned = true) long clusterId,
        @Field(unsigned = true) long memberId,
        long revision,
        @Field(unsigned = true) long raftTerm) {
    /// The header of an answer inside a transaction.
    public static Header at(long revision) {
        return new Header(0, 0, revision, 0);
    }

    public static long revisionOf(@Nullable Header header) {
        return header == null ? 0 : header.revision;
    }

    /// Any answer that has only a header.
    public record Only(@Nullable Header header) {}

    /// Any request without fields.
    public record Empty() {}
}
