/** Opens users' text within limits, and formats text for people. Start at {@link TextFiles}. */
@NullMarked
package io.schism.base.spi.text;

import org.jspecify.annotations.NullMarked;
