/** Decodes the server protocol and the storage of Apache Ratis. */
@NullMarked
package io.schism.wire.spi.ratis;

import org.jspecify.annotations.NullMarked;
