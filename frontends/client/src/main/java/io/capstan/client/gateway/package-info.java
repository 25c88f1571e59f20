/// One description of each gateway, for nodes, backups and commands; see [GatewayKind].
@NullMarked
package io.capstan.client.gateway;

import org.jspecify.annotations.NullMarked;
