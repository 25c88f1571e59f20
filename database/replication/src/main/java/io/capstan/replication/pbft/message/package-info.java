/// What PBFT replicas tell each other, how it is encoded, and how it is authenticated. Start with
/// `Payload`.
@NullMarked
package io.capstan.replication.pbft.message;

import org.jspecify.annotations.NullMarked;
