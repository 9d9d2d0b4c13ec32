/** Downloads from Maven repositories. */
@NullMarked
package io.schism.maven.spi;

import org.jspecify.annotations.NullMarked;
