/** Finds systems, faults and other plug-ins. See {@link io.schism.harness.plugin.Plugins}. */
@NullMarked
package io.schism.harness.plugin;

import org.jspecify.annotations.NullMarked;
