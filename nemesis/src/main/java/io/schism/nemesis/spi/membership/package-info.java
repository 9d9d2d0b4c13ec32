/** Changes of membership that several adapters share. */
@NullMarked
package io.schism.nemesis.spi.membership;

import org.jspecify.annotations.NullMarked;
