package io.capstan.operatorsim.operation;

import java.util.Locale;

/// What an operator does: one column of the table of operations.
public enum Action {
    GROW,
    ADD_REGION,
    DRAIN,
    HEAL,
    REPLACE,
    SPLIT,
    ALTER,
    REPLICAS,
    TTL,
    COPY,
    BACKUP,
    NODE_DOWN,
    RESTORE,
    UNDO,
    RECOVER,
    FULL_DISK,
    NEW_CLUSTER;

    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
