package io.capstan.kernel.actor;

/// A message between actors of one kind. Each kind is a sealed interface of records and has a
/// codec.
public interface Message {}
