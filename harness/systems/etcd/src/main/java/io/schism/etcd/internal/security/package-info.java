/** TLS certificates and authentication. */
@NullMarked
package io.schism.etcd.internal.security;

import org.jspecify.annotations.NullMarked;
