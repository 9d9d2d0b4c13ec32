/** Optional interfaces of databases and providers that the built-in systems implement. */
@NullMarked
package io.schism.api.spi.system;

import org.jspecify.annotations.NullMarked;
