/// Continuous backup: records the feeds of all tables in a change log, and replays that log on a
/// backup. frontends/design/backups.md has the rules.
@NullMarked
package io.capstan.backup.log;

import org.jspecify.annotations.NullMarked;
