package io.capstan.sql.notification;

/// One message of NOTIFY.
///
/// @param processId that of the session that sent it
public record Notification(int processId, String channel, String payload) {
    private static final int OVERHEAD_BYTES = 96;

    /// An estimate of its size in memory.
    public long sizeBytes() {
        return OVERHEAD_BYTES + 2L * (channel.length() + payload.length());
    }
}
