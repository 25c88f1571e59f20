package io.capstan.server;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.network.FrameInbox;

/// Receives frames and disk completions for as long as a node runs, and passes them on: first to
/// the bootstrap of the cluster, then to the host's loop.
final class FrameInboxSwitch implements FrameInbox, CompletionListener {
    private record Target(FrameInbox inbox, CompletionListener completions) {}

    private volatile Target target;

    <T extends FrameInbox & CompletionListener> FrameInboxSwitch(T first) {
        target = new Target(first, first);
    }

    <T extends FrameInbox & CompletionListener> void switchTo(T next) {
        target = new Target(next, next);
    }

    @Override
    public boolean received(NodeId from, Bytes frame) {
        return target.inbox.received(from, frame);
    }

    @Override
    public boolean hasRoom() {
        return target.inbox.hasRoom();
    }

    @Override
    public void synced(long ticket) {
        target.completions.synced(ticket);
    }

    @Override
    public void syncFailed(long ticket) {
        target.completions.syncFailed(ticket);
    }

    @Override
    public void flushed(long ticket) {
        target.completions.flushed(ticket);
    }
}
