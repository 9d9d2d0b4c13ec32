/** Finds systems, faults and other plug-ins. See {@link io.schism.core.spi.plugin.Plugins}. */
@NullMarked
package io.schism.core.spi.plugin;

import org.jspecify.annotations.NullMarked;
