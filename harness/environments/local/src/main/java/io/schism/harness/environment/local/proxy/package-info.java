/**
 * The network of the local environment. {@link io.schism.harness.environment.local.proxy.LinkProxy} carries all peer
 * and client traffic, and can impair each direction of each link.
 */
@NullMarked
package io.schism.harness.environment.local.proxy;

import org.jspecify.annotations.NullMarked;
