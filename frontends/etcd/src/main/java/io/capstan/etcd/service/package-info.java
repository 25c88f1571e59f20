/// The methods of etcd's services.
@NullMarked
package io.capstan.etcd.service;

import org.jspecify.annotations.NullMarked;
