/** The registry of plug-ins. */
@NullMarked
package io.schism.core.spi.plugin;

import org.jspecify.annotations.NullMarked;
