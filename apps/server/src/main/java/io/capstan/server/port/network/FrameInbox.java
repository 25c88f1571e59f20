package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;

/// Receives frames from the network. Called from the network's threads; never blocks.
public interface FrameInbox {
    /// Takes the frame. False: the inbox is full; stop reading until [Reader#resumeReading] is
    /// called. Frames that were already read may still be passed in.
    boolean received(NodeId from, Bytes frame);

    /// Whether the inbox has room now. A caller that was told to stop checks this once more after
    /// stopping, since room may have appeared in between.
    boolean hasRoom();

    /// A reader that may be told to pause.
    interface Reader {
        /// There is room again: resume reading. Called from the inbox's thread; must not block.
        void resumeReading();
    }
}
