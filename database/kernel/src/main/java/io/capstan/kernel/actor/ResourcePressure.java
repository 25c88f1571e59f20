package io.capstan.kernel.actor;

import io.capstan.core.request.Command;
import io.capstan.kernel.program.ShardPrograms;

/// The state of one of the node's resources.
public record ResourcePressure(Resource resource, Level level) {
    public enum Resource {
        DISK,
        STORE,
        NETWORK,
        /// The node as a whole. It counts as stalled from the moment it is asked to stop.
        NODE
    }

    public enum Level {
        NORMAL,
        /// The resource answers late. A leader transfers its leadership.
        STALLED,
        /// Little space is left. Writes are refused; votes and deletions still succeed.
        FULL,
        /// Almost no space is left. Only votes still succeed.
        EXHAUSTED;

        /// Whether commands that need space are refused.
        public boolean isFull() {
            return compareTo(FULL) >= 0;
        }

        /// Whether a disk at this level accepts the command.
        public boolean takes(Command command) {
            return takes(command, ShardPrograms.BUILT_IN);
        }

        /// The same for a shard that runs these programs.
        public boolean takes(Command command, ShardPrograms programs) {
            return !isFull() || (takesDeletions() && programs.freesSpace(command));
        }

        /// Whether commands that free space are accepted.
        public boolean takesDeletions() {
            return this != EXHAUSTED;
        }
    }
}
