/** Decodes the peer protocol and the write-ahead log of etcd 3.4 to 3.7. */
@NullMarked
package io.schism.wire.spi.etcd;

import org.jspecify.annotations.NullMarked;
