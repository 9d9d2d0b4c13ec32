/** Decodes the server protocol and the storage of Apache Ratis. */
@NullMarked
package io.schism.ratis.spi.raft;

import org.jspecify.annotations.NullMarked;
