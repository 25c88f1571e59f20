/// Brings the partitions of directory tables to where their entries say, by starting ordinary
/// splits, moves and transfers of leadership. No mistake here can lose data: each of those jobs
/// checks its own conditions.
@NullMarked
package io.capstan.node.control.directory;

import org.jspecify.annotations.NullMarked;
