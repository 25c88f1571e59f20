package io.capstan.zookeeper.migrate;

/// Ends a migration. The message is for people.
@SuppressWarnings("serial")
public final class MigrationFailure extends RuntimeException {
    public MigrationFailure(String message) {
        super(message);
    }
}
