/** What the command line asks of an environment that runs containers. */
@NullMarked
package io.schism.api.spi.image;

import org.jspecify.annotations.NullMarked;
