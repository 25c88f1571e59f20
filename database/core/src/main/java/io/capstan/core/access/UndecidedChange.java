package io.capstan.core.access;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;

/// Changes of roles whose SQL transaction has not committed yet.
///
/// @param undo how to take them back, encoded by SQL
/// @param since when they were made; zero until [RoleTimes#stamped]
public record UndecidedChange(Bytes undo, HybridTime since) {}
