package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;

/// A replica has pre-prepared or prepared this batch, last in this view: an element of the sets Q
/// and P in Castro and Liskov (2002), section 4.5.
public record SlotVote(long sequence, long view, Bytes parent, Bytes digest) {
    public SlotVote inView(long other) {
        return new SlotVote(sequence, other, parent, digest);
    }

    @Override
    public String toString() {
        return sequence + ":" + Chain.abbreviate(digest) + " in " + view;
    }
}
