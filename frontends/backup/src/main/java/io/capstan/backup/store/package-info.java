/// The places that store backups: a directory, or a bucket behind the S3 protocol.
@NullMarked
package io.capstan.backup.store;

import org.jspecify.annotations.NullMarked;
