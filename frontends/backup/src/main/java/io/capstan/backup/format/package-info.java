/// The files of a backup. Every later program must read every format that was ever written;
/// `BackupFormatTest` keeps a backup of each.
///
/// A backup is a folder with data files and two copies of a manifest, which are written last. The
/// manifest has its own checksum and those of all data files, so it covers every byte.
@NullMarked
package io.capstan.backup.format;

import org.jspecify.annotations.NullMarked;
