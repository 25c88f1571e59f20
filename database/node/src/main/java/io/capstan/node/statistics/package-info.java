/// Measures the sizes and loads of this node's replicas, and collects those of the other nodes.
///
/// Counting happens always, and costs a few additions per request. Everything else happens only
/// when somebody asks: until then no message is sent and no timer is set.
@NullMarked
package io.capstan.node.statistics;

import org.jspecify.annotations.NullMarked;
