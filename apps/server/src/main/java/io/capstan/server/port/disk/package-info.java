/// The disk port, over the files of a folder, with a thread that syncs them. Start with
/// [io.capstan.server.port.disk.FileDisk].
@NullMarked
package io.capstan.server.port.disk;

import org.jspecify.annotations.NullMarked;
