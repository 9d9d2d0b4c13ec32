/** Building blocks for the adapters of systems, and what tools ask of environments. */
@NullMarked
package io.schism.api.spi.admin;

import org.jspecify.annotations.NullMarked;
