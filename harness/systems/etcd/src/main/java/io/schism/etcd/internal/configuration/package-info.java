/** Turns the configuration of a user's member into the settings of a test. */
@NullMarked
package io.schism.etcd.internal.configuration;

import org.jspecify.annotations.NullMarked;
