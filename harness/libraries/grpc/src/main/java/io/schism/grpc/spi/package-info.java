/** A gRPC channel to one node. */
@NullMarked
package io.schism.grpc.spi;

import org.jspecify.annotations.NullMarked;
