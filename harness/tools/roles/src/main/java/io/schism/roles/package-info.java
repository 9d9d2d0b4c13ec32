/**
 * Tests an application's lock, election, registry or watched value on etcd. Start with {@link io.schism.roles.Etcd}.
 */
@NullMarked
package io.schism.roles;

import org.jspecify.annotations.NullMarked;
