/// The messages of NOTIFY on their way from a commit to a listener.
///
/// A transaction sends a [io.capstan.sql.notification.NotificationBatch] by deleting keys that
/// spell it out. The change feed of these keys brings it to every node that has listeners, and each
/// listener collects its part in an [io.capstan.sql.notification.Inbox].
@NullMarked
package io.capstan.sql.notification;

import org.jspecify.annotations.NullMarked;
