package io.capstan.kernel.actor;

import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;

/// An applied command and what the state machine made of it.
public record CommandResult(Command command, NodeOutcome outcome) {}
