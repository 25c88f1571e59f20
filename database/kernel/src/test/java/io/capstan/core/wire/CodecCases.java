package io.capstan.core.wire;

import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.attest.Attestation;
import io.capstan.core.attest.AttestationCodec;
import io.capstan.core.attest.Roster;
import io.capstan.core.attest.RosterCodec;
import io.capstan.core.attest.SessionKey;
import io.capstan.core.attest.SessionKeyCodec;
import io.capstan.core.attest.VoterAnswer;
import io.capstan.core.attest.VoterAnswerCodec;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.wire.EntryCodec;
import io.capstan.kernel.wire.SnapshotChunkCodec;
import java.util.List;

/// All types that have a codec in this module, for tests that apply to every codec.
final class CodecCases {
    /// A type with its codec.
    record CodecCase<T>(Class<T> type, Codec<T> codec) {
        String name() {
            return type.getSimpleName();
        }

        @Override
        public String toString() {
            return name();
        }
    }

    static final List<CodecCase<?>> ALL =
            List.of(
                    new CodecCase<>(Command.class, CommandCodec.INSTANCE),
                    new CodecCase<>(CommitRequest.class, CommitRequestCodec.INSTANCE),
                    new CodecCase<>(RowsToRead.class, RowsToReadCodec.INSTANCE),
                    new CodecCase<>(Condition.class, ConditionCodec.INSTANCE),
                    new CodecCase<>(Mutation.class, MutationCodec.INSTANCE),
                    new CodecCase<>(Query.class, QueryCodec.INSTANCE),
                    new CodecCase<>(AdminOperation.class, AdminOperationCodec.INSTANCE),
                    new CodecCase<>(PolicyChange.class, PolicyChangeCodec.INSTANCE),
                    new CodecCase<>(Role.class, RoleCodec.INSTANCE),
                    new CodecCase<>(RoleChange.class, RoleChangeCodec.INSTANCE),
                    new CodecCase<>(
                            AdminOperation.MemberChange.class,
                            AdminOperationCodec.MemberChangeCodec.INSTANCE),
                    new CodecCase<>(Request.class, RequestCodec.INSTANCE),
                    new CodecCase<>(RequestId.class, RequestIdCodec.INSTANCE),
                    new CodecCase<>(NodeOutcome.class, OutcomeCodec.INSTANCE),
                    new CodecCase<>(Result.class, ResultCodec.INSTANCE),
                    new CodecCase<>(Consistency.class, ConsistencyCodec.INSTANCE),
                    new CodecCase<>(SessionToken.class, SessionTokenCodec.INSTANCE),
                    new CodecCase<>(ShardDescriptor.class, ShardDescriptorCodec.INSTANCE),
                    new CodecCase<>(Entry.class, EntryCodec.INSTANCE),
                    new CodecCase<>(SnapshotChunk.class, SnapshotChunkCodec.INSTANCE),
                    new CodecCase<>(Envelope.class, EnvelopeCodec.INSTANCE),
                    new CodecCase<>(LeaderHint.class, LeaderHintCodec.INSTANCE),
                    new CodecCase<>(SessionKey.class, SessionKeyCodec.INSTANCE),
                    new CodecCase<>(VoterAnswer.class, VoterAnswerCodec.INSTANCE),
                    new CodecCase<>(Attestation.class, AttestationCodec.INSTANCE),
                    new CodecCase<>(Roster.class, RosterCodec.INSTANCE),
                    new CodecCase<>(Frame.class, new FrameCodecAdapter()),
                    new CodecCase<>(TableEntry.class, TableEntryCodec.INSTANCE),
                    new CodecCase<>(NodeEntry.class, NodeEntryCodec.INSTANCE),
                    new CodecCase<>(Job.class, JobCodec.INSTANCE),
                    new CodecCase<>(JobEntry.class, JobEntryCodec.INSTANCE));

    private CodecCases() {}

    /// Adapts the frame codec, which cannot be nested in others, to the codec interface.
    private static final class FrameCodecAdapter implements Codec<Frame> {
        @Override
        public void write(Frame value, WireWriter out) {
            out.raw(FrameCodec.encode(value));
        }

        @Override
        public Frame read(WireReader in) {
            return FrameCodec.decode(in.raw(in.remaining()));
        }
    }
}
