/** Installs and loads the releases of jetcd that run as the client under test. */
@NullMarked
package io.schism.etcd.internal.jetcd;

import org.jspecify.annotations.NullMarked;
