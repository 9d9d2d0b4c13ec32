/** Reduces failing inputs. */
@NullMarked
package io.schism.api.spi.shrink;

import org.jspecify.annotations.NullMarked;
