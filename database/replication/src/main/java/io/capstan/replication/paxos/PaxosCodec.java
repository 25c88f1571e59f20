package io.capstan.replication.paxos;

import static io.capstan.replication.log.LogMessageCodec.begin;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.wire.EntryCodec;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessageCodec;
import io.capstan.replication.log.TermMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Encodes the messages of Paxos: a kind, the sender's ballot, then the fields of that kind in
/// order. What Paxos adds to a shared message follows its shared fields. A number never changes its
/// meaning.
enum PaxosCodec implements Codec<TermMessage> {
    INSTANCE;

    private static final int PRE_VOTE = 1;
    private static final int PRE_VOTE_RESPONSE = 2;
    private static final int PREPARE = 3;
    private static final int PROMISE = 4;

    @Override
    public void write(TermMessage value, WireWriter out) {
        if (value instanceof LogMessage shared) LogMessageCodec.write(shared, out);
        else writeOwn((PaxosMessage) value, out);
    }

    private static void writeOwn(PaxosMessage value, WireWriter out) {
        switch (value) {
            case PaxosMessage.PreVote m ->
                    begin(out, PRE_VOTE, m)
                            .varint(m.commit())
                            .varint(m.lastSlot())
                            .varint(m.lastBallot());
            case PaxosMessage.PreVoteResponse m ->
                    begin(out, PRE_VOTE_RESPONSE, m).varint(m.askedBallot()).bool(m.granted());
            case PaxosMessage.Prepare m ->
                    begin(out, PREPARE, m).varint(m.fromSlot()).bool(m.transfer());
            case PaxosMessage.Promise m -> {
                begin(out, PROMISE, m).varint(m.commit()).varint(m.commitBallot());
                out.varint(m.established()).varint(m.fromSlot());
                writeSlots(m.slots(), out);
                out.bool(m.more());
            }
            case PaxosMessage.Accept m -> {
                LogMessageCodec.write(m.append(), out);
                out.varint(m.firstSlot());
            }
            case PaxosMessage.Accepted m -> {
                LogMessageCodec.write(m.inOrder(), out);
                out.varint(m.beyond().size());
                for (SlotRange range : m.beyond()) out.varint(range.first()).varint(range.last());
            }
        }
    }

    static void writeSlots(Collection<Entry> slots, WireWriter out) {
        out.varint(slots.size());
        for (Entry slot : slots) EntryCodec.INSTANCE.write(slot, out);
    }

    @Override
    public TermMessage read(WireReader in) {
        int kind = in.u8();
        long ballot = in.varint();
        return switch (kind) {
            case PRE_VOTE ->
                    new PaxosMessage.PreVote(ballot, in.varint(), in.varint(), in.varint());
            case PRE_VOTE_RESPONSE ->
                    new PaxosMessage.PreVoteResponse(ballot, in.varint(), in.bool());
            case PREPARE -> new PaxosMessage.Prepare(ballot, in.varint(), in.bool());
            case PROMISE -> readPromise(ballot, in);
            default -> readShared(kind, ballot, in);
        };
    }

    private static PaxosMessage readPromise(long ballot, WireReader in) {
        var promise =
                new PaxosMessage.Promise(
                        ballot,
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        readSlots(in),
                        in.bool());
        if (promise.more() && promise.slots().isEmpty())
            throw new MalformedDataException("an empty page of a promise is not the last");
        return promise;
    }

    private static TermMessage readShared(int kind, long ballot, WireReader in) {
        LogMessage shared = LogMessageCodec.read(kind, ballot, in);
        if (shared instanceof LogMessage.AppendRequest append)
            return new PaxosMessage.Accept(append, in.varint());
        if (!(shared instanceof LogMessage.AppendResponse accepted)) return shared;
        List<SlotRange> beyond = new ArrayList<>();
        for (int left = in.count(); left > 0; left--)
            beyond.add(new SlotRange(in.varint(), in.varint()));
        return new PaxosMessage.Accepted(ballot, accepted.match(), beyond);
    }

    static List<Entry> readSlots(WireReader in) {
        List<Entry> slots = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            Entry slot = EntryCodec.INSTANCE.read(in);
            if (!slots.isEmpty() && slot.index() <= slots.getLast().index())
                throw new MalformedDataException("slot " + slot + " follows " + slots.getLast());
            slots.add(slot);
        }
        return slots;
    }
}
