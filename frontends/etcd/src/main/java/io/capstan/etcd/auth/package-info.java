/// Logins, tokens and permissions, on Capstan's users and grants.
@NullMarked
package io.capstan.etcd.auth;

import org.jspecify.annotations.NullMarked;
