/** Optional interfaces of databases and providers, and the services that the built-in systems register. */
@NullMarked
package io.schism.api.spi.system;

import org.jspecify.annotations.NullMarked;
