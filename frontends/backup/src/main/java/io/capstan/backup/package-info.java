/// Saves and restores tables through the client; nodes know nothing of backups. Start with the
/// package `job`. docs/internals/decisions/0023-backups.md gives the reasons.
@NullMarked
package io.capstan.backup;

import org.jspecify.annotations.NullMarked;
