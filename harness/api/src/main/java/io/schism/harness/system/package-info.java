/**
 * Systems under test. A {@link io.schism.harness.system.SystemType} describes a system and creates a
 * {@link io.schism.harness.system.TestedSystem}, which defines how to start nodes, check their health, find the leader
 * and connect clients. {@link io.schism.harness.system.OperatorClient} sends administrative requests.
 */
@NullMarked
package io.schism.harness.system;

import org.jspecify.annotations.NullMarked;
