package io.capstan.operatorsim.operation;

import io.capstan.kernel.trace.CoverageMark;
import java.util.Optional;

/// An action has taken effect on a kind of table, or was refused for this reason.
public record Cell(String kind, Action action, Optional<String> refusal) implements CoverageMark {
    @Override
    public String name() {
        return kind + ": " + action.title() + (refusal.isPresent() ? " refused" : "");
    }
}
