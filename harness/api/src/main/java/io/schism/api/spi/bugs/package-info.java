/** How a system describes its known bugs. Start at {@link KnownBugs}. */
@NullMarked
package io.schism.api.spi.bugs;

import org.jspecify.annotations.NullMarked;
